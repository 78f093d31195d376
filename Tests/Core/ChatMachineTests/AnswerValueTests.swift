import ChatModel
import ClusterModel
import Testing

@testable import ChatMachine

@Suite struct AnswerValueTests {
    private struct Count: Wire, Equatable {
        let number: UInt8

        init(_ number: UInt8) { self.number = number }
        func encode(into writer: inout ByteWriter) { writer.write(self.number) }
        init(from reader: inout ByteReader) throws(WireError) { self.number = try reader.read() }
    }

    private struct NeverCoded: Wire {
        init() {}
        func encode(into writer: inout ByteWriter) { Issue.record("A local result was encoded.") }
        init(from reader: inout ByteReader) throws(WireError) { throw .invalid("decoded") }
    }

    /// A query whose result no central file knows.
    private struct Ask<Value: Wire>: DirectoryQuery {
        static var kind: QueryKind { .workspace }
        static var result: AnswerCase<Value> { .value() }

        let value: Value

        init(_ value: Value) { self.value = value }
        func encode(into writer: inout ByteWriter) { writer.write(self.value) }
        init(from reader: inout ByteReader) throws(WireError) { self.value = try reader.read() }
        func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Value> { .answer(self.value) }
    }

    private func answer(_ query: some Query) throws -> QueryAnswer {
        guard case .answer(let answer) = Rig().answer(query) else { throw Refusal.invalid }
        return answer
    }

    @Test func `a result of any type reaches another node`() throws {
        let answer = try self.answer(Ask(Count(7)))
        #expect(answer.encoded == [39, 1, 0, 0, 0, 7])
        let received = try QueryAnswer(encoded: answer.encoded)
        #expect(received == answer)
        #expect(Ask<Count>.result.unwrap(received) == Count(7))
    }

    @Test func `a local result is not encoded`() throws {
        let answer = try self.answer(Ask(NeverCoded()))
        #expect(Ask<NeverCoded>.result.unwrap(answer) != nil)
    }

    @Test func `lists and absent values arrive, locally and from another node`() throws {
        func check<Value: Equatable>(_ result: AnswerCase<Value>, _ value: Value) throws {
            let answer = result.wrap(value)
            let received = try QueryAnswer(encoded: answer.encoded)
            #expect([result.unwrap(answer), result.unwrap(received)] == [.some(value), .some(value)])
        }
        try check(AnswerCase<[Count]>.list(), [])
        try check(AnswerCase<[Count]>.list(), [Count(1), Count(2)])
        try check(AnswerCase<Count?>.optional(), nil)
        try check(AnswerCase<Count?>.optional(), Count(3))
    }

    @Test func `another type, another length and another case are no result`() throws {
        let result = Ask<Count>.result
        #expect(result.unwrap(try self.answer(Ask("text"))) == nil)
        #expect(result.unwrap(try QueryAnswer(encoded: [39, 0, 0, 0, 0])) == nil)
        #expect(result.unwrap(try QueryAnswer(encoded: [39, 2, 0, 0, 0, 7, 7])) == nil)
        #expect(result.unwrap(.fileBytes(7)) == nil)
        #expect(throws: WireError.truncated(needed: 2, remaining: 1)) { try QueryAnswer(encoded: [39, 2, 0, 0, 0, 7]) }
    }
}
