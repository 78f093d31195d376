import ChatModel
import ChatService
import ClusterModel
import Glibc

extension NodeUsage {
    /// nil where the system does not tell.
    static func measure(dataDirectory: String) -> NodeUsage? {
        var volume = statvfs()
        var load = 0.0
        guard statvfs(dataDirectory, &volume) == 0, getloadavg(&load, 1) == 1 else { return nil }
        return NodeUsage(
            diskBytes: UInt64(volume.f_blocks) &* UInt64(volume.f_frsize),
            diskFreeBytes: UInt64(volume.f_bavail) &* UInt64(volume.f_frsize),
            loadPercent: UInt64(load * 100), cores: UInt64(max(1, sysconf(Int32(_SC_NPROCESSORS_ONLN)))))
    }

    /// What this node tells its peers and the cluster's status.
    static func report(of service: NodeService, dataDirectory: String) -> NodeUsage? {
        var usage = Self.measure(dataDirectory: dataDirectory)
        if service.directory.registry.activeVersion >= .fifth,
            let space = try? DiskReserve(dataDirectory: dataDirectory).measure()
        {
            usage?.disk = DiskStatus(state: service.readiness.condition.disk, reserve: space.state)
        }
        return usage
    }
}
