import ClusterModel
import Testing

@testable import ChatMachine

@Suite struct SortedListTests {
    private struct Pair: SortKeyed, Equatable {
        let sortKey: Int
        let value: Int
    }

    @Test(arguments: [1, 2, 3] as [UInt64]) func `a list agrees with a dictionary while it grows and empties`(
        seed: UInt64
    ) {
        var random = SeededGenerator(seed: seed)
        var list = SortedList<Pair>()
        var plain: [Int: Pair] = [:]
        func compare() {
            let sorted = plain.values.sorted { $0.sortKey < $1.sortKey }
            let key = Int.random(in: -1...2_000, using: &random)
            #expect(Array(list) == sorted && list.count == sorted.count && list[key] == plain[key])
            #expect(Array(list.elements(from: key)) == sorted.filter { $0.sortKey >= key })
            #expect(Array(list.elements(after: key)) == sorted.filter { $0.sortKey > key })
            var restored = SortedList<Pair>()
            for pair in sorted { restored.insert(pair) }
            #expect(restored == list)
        }
        for step in 0..<3_000 {
            let pair = Pair(sortKey: Int.random(in: 0..<2_000, using: &random), value: step)
            let isNew = plain.updateValue(pair, forKey: pair.sortKey) == nil
            let (replaced, inserted) = (list.replace(pair), list.insert(pair))
            #expect(replaced != isNew && inserted == isNew)
            if step % 300 == 0 { compare() }
        }
        let orders = [Array(0..<2_000), (0..<2_000).reversed(), (0..<2_000).shuffled(using: &random)]
        for key in orders[Int(seed) % 3] {
            list.remove(key)
            plain[key] = nil
            if key % 200 == 0 { compare() }
        }
        #expect(list.isEmpty && Array(list).isEmpty)
    }
}
