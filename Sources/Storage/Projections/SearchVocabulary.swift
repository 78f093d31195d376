import CSearchTokenizer
import GRDB

/// Which words the texts of an index have, for all connections to one file: see `search_tokenizer.h`.
final class SearchVocabulary: Sendable {
    /// Its functions are for any thread.
    nonisolated(unsafe) let pointer: OpaquePointer

    init() {
        guard let pointer = search_vocabulary_make() else {
            fatalError("out of memory for the search index vocabulary")
        }
        self.pointer = pointer
    }

    deinit { search_vocabulary_free(self.pointer) }

    /// Until then every form of a word may be one that the index has.
    var isWhole: Bool { search_vocabulary_is_whole(self.pointer) != 0 }
    func noteWhole() { search_vocabulary_note_whole(self.pointer) }

    /// Terms that are learnt at once: some milliseconds where they are common words.
    private static let termsAtOnce: CInt = 1_000

    /// A step of learning what the index had before it was opened.
    func learn(_ db: Database) throws {
        let code = search_vocabulary_learn(
            self.pointer, UnsafeMutableRawPointer(db.sqliteConnection), Self.termsAtOnce)
        guard code == 0 else {
            throw DatabaseError(resultCode: ResultCode(rawValue: code), message: db.lastErrorMessage)
        }
    }
}
