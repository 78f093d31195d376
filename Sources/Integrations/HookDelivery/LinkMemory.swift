import ChatService
import DequeModule
import NIOCore
import Synchronization

/// What pages have said lately. Whoever asks while a page is being read waits for the same answer.
final class LinkMemory: Sendable {
    private enum Entry {
        case reading(Task<LinkPreview?, Never>)
        case known(LinkPreview?, until: NIODeadline)
    }

    private struct State {
        var entries: [String: Entry] = [:]
        /// Oldest first.
        var order: Deque<String> = []
        var readings = 0
    }

    private static let entriesMax = 2_000
    private static let lifetime = TimeAmount.hours(1)
    /// A page that could not be read may be there again soon.
    private static let lifetimeOfNothing = TimeAmount.minutes(5)

    private let state = Mutex(State())
    private let readingsMax: Int

    /// - Parameter readingsMax: pages that are being read or wait for it. Further ones have no preview for now.
    init(readingsMax: Int = 100) { self.readingsMax = readingsMax }

    func preview(of url: String, reading: @escaping @Sendable () async -> LinkPreview?) async -> LinkPreview? {
        let (known, task): (LinkPreview?, Task<LinkPreview?, Never>?) = self.state.withLock { state in
            switch state.entries[url] {
            case .known(let preview, let end) where .now() < end: return (preview, nil)
            case .reading(let task): return (nil, task)
            case .known, nil:
                guard state.readings < self.readingsMax else { return (nil, nil) }
                state.readings += 1
                let task = Task {
                    let preview = await reading()
                    self.keep(preview, of: url)
                    return preview
                }
                if state.entries.updateValue(.reading(task), forKey: url) == nil { state.order.append(url) }
                if state.order.count > Self.entriesMax { state.entries[state.order.removeFirst()] = nil }
                return (nil, task)
            }
        }
        guard let task else { return known }
        return await task.value
    }

    private func keep(_ preview: LinkPreview?, of url: String) {
        let end = NIODeadline.now() + (preview == nil ? Self.lifetimeOfNothing : Self.lifetime)
        self.state.withLock { state in
            state.readings -= 1
            // It may have made room for others meanwhile.
            if state.entries[url] != nil { state.entries[url] = .known(preview, until: end) }
        }
    }
}
