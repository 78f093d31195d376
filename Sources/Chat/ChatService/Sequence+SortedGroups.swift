extension Sequence {
    /// Groups the elements, in the order of the keys. A dictionary's order differs between processes.
    package func sortedGroups<Key: Hashable & Comparable>(by key: (Element) -> Key) -> [(key: Key, value: [Element])] {
        Dictionary(grouping: self, by: key).sorted { $0.key < $1.key }
    }
}
