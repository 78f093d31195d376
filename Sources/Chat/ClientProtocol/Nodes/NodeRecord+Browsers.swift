import ClusterModel

extension NodeRecord {
    /// The origin at which browsers reach this very node; nil if its operator has not named one.
    package var publicOrigin: String? { WebAddress.isOrigin(self.clientAddress) ? self.clientAddress : nil }
}
