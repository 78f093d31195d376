/// An element of a `SortedList`.
protocol SortKeyed {
    associatedtype SortKey: Comparable
    var sortKey: SortKey { get }
}

/// Elements in the order of their keys, each key once. They are stored in short arrays, so a change moves a few
/// kilobytes however long the list is.
struct SortedList<Element: SortKeyed> {
    private static var chunkLength: Int { 256 }

    /// The chunks before `tail`. None is empty.
    private var chunks: [[Element]] = []
    /// The last chunk, empty only if the list is. It is separate so that a short list is a single array.
    private var tail: [Element] = []
    private(set) var count = 0

    var isEmpty: Bool { self.count == 0 }

    subscript(key: Element.SortKey) -> Element? {
        let place = self.place(of: key)
        return place.isPresent ? self[chunk: place.chunk][place.offset] : nil
    }

    func contains(key: Element.SortKey) -> Bool { self.place(of: key).isPresent }

    /// The elements whose keys are `key` or greater.
    func elements(from key: Element.SortKey) -> Iterator {
        let place = self.place(of: key)
        return Iterator(self, chunk: place.chunk, offset: place.offset)
    }

    /// The elements whose keys are greater than `key`, or all for nil.
    func elements(after key: Element.SortKey?) -> Iterator {
        guard let key else { return self.makeIterator() }
        let place = self.place(of: key)
        return Iterator(self, chunk: place.chunk, offset: place.offset + (place.isPresent ? 1 : 0))
    }

    /// - Returns: false, with nothing changed, if the key is present.
    @discardableResult
    mutating func insert(_ element: Element) -> Bool {
        let place = self.place(of: element.sortKey)
        guard !place.isPresent else { return false }
        self.count += 1
        if place.chunk == self.chunks.count, place.offset == Self.chunkLength {
            // Records are restored in ascending order. Splitting here would leave every chunk half empty.
            self.chunks.append(self.tail)
            self.tail = [element]
            return true
        }
        self.change(place.chunk) { $0.insert(element, at: place.offset) }
        if self[chunk: place.chunk].count > Self.chunkLength {
            let whole = self[chunk: place.chunk]
            self.change(place.chunk) { $0 = Array(whole[(whole.count / 2)...]) }
            self.chunks.insert(Array(whole[..<(whole.count / 2)]), at: place.chunk)
        }
        return true
    }

    /// - Returns: false, with nothing changed, if the key is absent.
    mutating func replace(_ element: Element) -> Bool {
        let place = self.place(of: element.sortKey)
        if place.isPresent { self.change(place.chunk) { $0[place.offset] = element } }
        return place.isPresent
    }

    mutating func remove(_ key: Element.SortKey) {
        let place = self.place(of: key)
        guard place.isPresent else { return }
        self.count -= 1
        self.change(place.chunk) { $0.remove(at: place.offset) }
        guard self[chunk: place.chunk].isEmpty else { return }
        if place.chunk < self.chunks.count {
            self.chunks.remove(at: place.chunk)
        } else {
            self.tail = self.chunks.popLast() ?? []
        }
    }

    /// Mutating, because only that gives an address without a copy.
    mutating func prefetch() { withUnsafePointer(to: &self.tail) { Prefetch.array($0, at: 0) } }

    private subscript(chunk number: Int) -> [Element] { number < self.chunks.count ? self.chunks[number] : self.tail }

    private mutating func change(_ number: Int, _ body: (inout [Element]) -> Void) {
        if number < self.chunks.count { body(&self.chunks[number]) } else { body(&self.tail) }
    }

    private func place(of key: Element.SortKey) -> (chunk: Int, offset: Int, isPresent: Bool) {
        let chunk = self.chunks.isEmpty ? 0 : self.chunks.place(of: key) { $0[$0.count - 1].sortKey }.index
        let (offset, isPresent) =
            chunk < self.chunks.count
            ? self.chunks[chunk].place(of: key) { $0.sortKey } : self.tail.place(of: key) { $0.sortKey }
        return (chunk, offset, isPresent)
    }
}

extension SortedList: Sequence {
    struct Iterator: IteratorProtocol, Sequence {
        private let list: SortedList
        private var chunk: Int
        private var elements: ArraySlice<Element>

        fileprivate init(_ list: SortedList, chunk: Int, offset: Int) {
            self.list = list
            self.chunk = chunk
            self.elements = list[chunk: chunk][offset...]
        }

        mutating func next() -> Element? {
            if self.elements.isEmpty, self.chunk < self.list.chunks.count {
                self.chunk += 1
                self.elements = self.list[chunk: self.chunk][...]
            }
            return self.elements.popFirst()
        }
    }

    var underestimatedCount: Int { self.count }

    func makeIterator() -> Iterator { Iterator(self, chunk: 0, offset: 0) }
}

extension SortedList: Sendable where Element: Sendable {}

extension SortedList: Equatable where Element: Equatable {
    /// A restored list has other chunks than one that grew.
    static func == (left: SortedList, right: SortedList) -> Bool {
        left.count == right.count && left.elementsEqual(right)
    }
}
