import ChatModel
import ClusterModel

/// Who has claimed an address. Only that user's shard knows whether the address is verified now.
package struct GetAddressClaim: DirectoryQuery {
    package static let kind = QueryKind.addressClaim
    package static var result: AnswerCase<AddressClaim?> { .addressClaim }

    package let address: AddressKey

    package init(_ address: AddressKey) {
        self.address = address
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.address)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.address = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<AddressClaim?> {
        .answer(machine.directory.addresses.claims[self.address])
    }
}

extension AnswerCase<AddressClaim?> {
    package static var addressClaim: Self {
        Self(
            wrap: { .addressClaim($0) }, unwrap: { if case .addressClaim(let value) = $0 { .some(value) } else { nil } }
        )
    }
}
