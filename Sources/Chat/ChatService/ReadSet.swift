// Reads that are asked together, so that each node gets one call for all the shards that it leads.

import ChatMachine
import ChatModel
import ClusterModel

package struct BatchedRead: Sendable {
    /// Any query but a search.
    package let query: any Query
    /// The others wait at most a second for it. It then fails as `unavailable`.
    package let isOptional: Bool
}

package struct ReadSet: Sendable {
    package private(set) var reads: [BatchedRead] = []

    package init() {}

    package mutating func add<Asked: Query>(_ query: Asked, isOptional: Bool = false) -> PendingResult<Asked.Answer> {
        let index = self.reads.count
        self.reads.append(BatchedRead(query: query, isOptional: isOptional))
        return PendingResult { $0.results[index].flatMap(Asked.answer(in:)) }
    }
}

/// What a `ReadSet` has found. Each read succeeds or fails by itself.
package struct ReadResults: Sendable {
    fileprivate let results: [Result<QueryAnswer, ServiceError>]

    package subscript<Value>(pending: PendingResult<Value>) -> Result<Value, ServiceError> { pending.take(self) }
}

/// A value that follows from the results of the `ReadSet` that made it.
package struct PendingResult<Value: Sendable>: Sendable {
    fileprivate let take: @Sendable (ReadResults) -> Result<Value, ServiceError>

    package init(_ take: @escaping @Sendable (ReadResults) -> Result<Value, ServiceError>) { self.take = take }

    package func map<Other>(_ transform: @escaping @Sendable (Value) -> Other) -> PendingResult<Other> {
        PendingResult<Other> { self.take($0).map(transform) }
    }

    package func replacingRefusal(with value: Value) -> PendingResult {
        PendingResult { results in
            let result = self.take(results)
            if case .failure(.refused) = result { return .success(value) }
            return result
        }
    }
}

extension Query {
    static func answer(in found: QueryAnswer) -> Result<Answer, ServiceError> {
        if case .refused(let refusal) = found { return .failure(.refused(refusal)) }
        return Self.result.unwrap(found).map { .success($0) } ?? .failure(.foreignAnswer)
    }
}

extension ChatService {
    package func results(of set: ReadSet, consistency: Consistency = .linearizable) async -> ReadResults {
        ReadResults(results: set.reads.isEmpty ? [] : await self.ask(all: set.reads, consistency: consistency))
    }

    /// The value of the reads that `add` adds to an empty set.
    package func read<Value>(
        consistency: Consistency = .linearizable, _ add: (inout ReadSet) -> PendingResult<Value>
    ) async throws(ServiceError) -> Value {
        var set = ReadSet()
        let pending = add(&set)
        return try await self.results(of: set, consistency: consistency)[pending].get()
    }

    /// For services without other nodes.
    package func ask(all reads: [BatchedRead], consistency: Consistency) async -> [Result<QueryAnswer, ServiceError>] {
        var results: [Result<QueryAnswer, ServiceError>] = []
        for read in reads {
            do throws(ServiceError) {
                results.append(.success(try await self.ask(read.query, consistency: consistency)))
            } catch {
                results.append(.failure(error))
            }
        }
        return results
    }
}
