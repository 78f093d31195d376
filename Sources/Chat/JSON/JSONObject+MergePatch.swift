extension JSONObject {
    /// This object as a JSON Merge Patch (RFC 7396) changes it: null removes a member, objects are merged, and anything else
    /// takes the place of what was there.
    package func merged(with patch: JSONObject) -> JSONObject {
        // By bytes, as in `subscript`, and in a table: the patch may have thousands of members.
        var places: [[UInt8]: Int] = [:]
        var merged: [Member?] = self.members
        for (place, member) in self.members.enumerated() { places[Array(member.name.utf8)] = place }
        for change in patch.members {
            let place = places[Array(change.name.utf8)]
            let old = place.flatMap { merged[$0]?.value.asObject }
            let member: Member? =
                switch change.value {
                case .null: nil
                case .object(let inner):
                    Member(name: change.name, value: .object((old ?? JSONObject()).merged(with: inner)))
                default: change
                }
            if let place { merged[place] = member } else { merged.append(member) }
        }
        return JSONObject(merged.compactMap(\.self))
    }
}
