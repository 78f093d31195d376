/// Where a post may go. The rule stands between looking a name up and connecting, so that a name can not change its
/// meaning in between.
package struct AddressRule: Sendable {
    package let allowed: Set<AllowedAddress>
    /// Of public addresses; nil for all.
    let ports: [UInt16]?
    /// Whether http may lead to any public address: for pages that are only read.
    let allowsUnencrypted: Bool

    package init(allowed: Set<AllowedAddress>, ports: [UInt16]? = nil, allowsUnencrypted: Bool = false) {
        self.allowed = allowed
        self.ports = ports
        self.allowsUnencrypted = allowsUnencrypted
    }

    /// - Returns: nil where `address` may be connected.
    func refusal(of address: IPAddress, for origin: HookTarget.Origin) -> HookFailure? {
        if self.allowed.contains(where: { $0.allows(address, port: origin.port) }) { return nil }
        if let kind = AddressRange.kind(of: address) {
            // Of a name, the owner does not learn where it leads: that may be a secret of the network.
            let (verb, value) =
                if case .name = origin.host {
                    ("resolves to", "IP:\(origin.port)")
                } else {
                    ("is", AllowedAddress(address: address, port: origin.port).description)
                }
            return HookFailure(
                advising: "\(origin.host) \(verb) \(kind). An operator can allow it with --webhook-allow \(value).")
        }
        return self.refusal(ofPublic: origin)
    }

    func refusal(ofPublic origin: HookTarget.Origin) -> HookFailure? {
        guard origin.isEncrypted || self.allowsUnencrypted else { return .unencrypted }
        guard self.ports?.contains(origin.port) == false else { return nil }
        return HookFailure(
            advising: "Webhooks may not post to port \(origin.port). An operator can allow it with --webhook-ports.")
    }

    /// What can be said of a URL before anything is looked up; nil where a post may be tried.
    func complaint(about url: String) -> HookFailure? {
        do throws(HookFailure) {
            return self.complaint(about: try HookTarget(url).origin)
        } catch {
            return error
        }
    }

    private func complaint(about origin: HookTarget.Origin) -> HookFailure? {
        if let loopback = origin.host.loopbackAddresses {
            let refusals = loopback.compactMap { self.refusal(of: $0, for: origin) }
            return refusals.count == loopback.count ? refusals.first : nil
        }
        switch origin.host {
        case .address(let address): return self.refusal(of: address, for: origin)
        case .name:
            // It may lead to an address that the operator allows.
            return self.allowed.contains { $0.port == origin.port } ? nil : self.refusal(ofPublic: origin)
        }
    }
}
