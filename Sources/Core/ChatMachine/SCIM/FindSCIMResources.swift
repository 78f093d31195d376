import ChatModel
import ClusterModel

/// Provisioned users or groups that meet all given conditions, sorted by id. Asked by nodes only.
package struct FindSCIMResources: DirectoryQuery {
    package static let kind = QueryKind.scimResources
    package static var result: AnswerCase<SCIMPage> { .scimPage }

    package let resourceKind: SCIMResource.Kind
    package let id: SCIMID?
    package let key: String?
    package let externalID: String?
    package let offset: UInt32
    package let limit: UInt32
    package let withLinks: Bool

    package init(
        _ resourceKind: SCIMResource.Kind, id: SCIMID? = nil, key: String? = nil, externalID: String? = nil,
        offset: UInt32 = 0, limit: UInt32 = 1, withLinks: Bool = true
    ) {
        self.resourceKind = resourceKind
        self.id = id
        self.key = key
        self.externalID = externalID
        self.offset = offset
        self.limit = limit
        self.withLinks = withLinks
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.resourceKind)
        writer.write(self.id)
        writer.write(self.key)
        writer.write(self.externalID)
        writer.write(self.offset)
        writer.write(self.limit)
        writer.write(self.withLinks)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.resourceKind = try reader.read()
        self.id = try reader.readOptional()
        self.key = try reader.readOptionalText(max: WireLimits.name)
        self.externalID = try reader.readOptionalText(max: WireLimits.name)
        self.offset = try reader.read()
        self.limit = try reader.read()
        self.withLinks = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<SCIMPage> {
        .answer(machine.scimPage(self))
    }
}

extension AnswerCase<SCIMPage> {
    package static var scimPage: Self {
        Self(wrap: { .scimPage($0) }, unwrap: { if case .scimPage(let value) = $0 { value } else { nil } })
    }
}
