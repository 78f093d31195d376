import ChatModel
import ClusterModel
import HashTreeCollections

/// The ids that Slack gave to what imports have brought. Persistent trees, so that every node's snapshot shares them.
package struct SlackAliases: Sendable, Equatable {
    private var byText: TreeDictionary<String, SlackAlias> = [:]
    private var shown: TreeDictionary<SlackAlias.Subject, SlackAlias> = [:]

    package init() {}

    package var isEmpty: Bool { self.byText.isEmpty }

    package subscript(text: String) -> SlackAlias.Subject? { self.byText.isEmpty ? nil : self.byText[text]?.subject }

    /// The one that answers and events carry.
    package func alias(of subject: SlackAlias.Subject) -> SlackAlias? { self.shown.isEmpty ? nil : self.shown[subject] }

    /// Scans all aliases.
    func all(of subject: SlackAlias.Subject) -> [SlackAlias] {
        guard !self.byText.isEmpty else { return [] }
        return self.byText.values.filter { $0.subject == subject }.sorted { $0.text < $1.text }
    }

    package mutating func insert(_ alias: SlackAlias) {
        self.byText[alias.text] = alias
        if alias.shownSince != nil { self.shown[alias.subject] = alias }
    }

    mutating func remove(_ text: String) {
        guard let old = self.byText.removeValue(forKey: text), old.shownSince != nil else { return }
        self.shown[old.subject] = nil
    }
}

extension ShardMachine {
    package var slackAliases: SlackAliases { self.directory.slackAliases }

    mutating func importAliases(_ aliases: [NewSlackAlias], _ actor: Principal, _ effects: inout ApplyEffects)
        throws(Refusal)
    {
        if let refusal = self.refusal(of: actor, below: .admin) { throw refusal }
        for new in aliases where self.mayHaveAlias(new.subject) {
            if let holder = self.slackAliases[new.text] {
                guard holder != new.subject, new.replaces else { continue }
                self.directory.slackAliases.remove(new.text)
                // What apps send to this id goes elsewhere from now on.
                self.audit(
                    "import.slack_id", new.subject.auditTarget, [("slack_id", new.text)], by: actor.user, &effects)
            }
            var isNew = new.isSubjectNew
            if case .group(let handle) = new.subject { isNew = !self.userGroups.contains { $0.handle == handle } }
            let since: Timestamp? = self.slackAliases.alias(of: new.subject) != nil ? nil : isNew ? .zero : self.clock
            self.put(SlackAlias(new.text, for: new.subject, shownSince: since), &effects)
        }
    }

    private func mayHaveAlias(_ subject: SlackAlias.Subject) -> Bool {
        switch subject {
        case .user(let user): self.account(user) != nil && !self.isErased(account: user)
        case .bot(let bot), .app(let bot): self.directory.bots[bot] != nil
        case .channel, .group, .workspace: true
        }
    }

    /// Slack's id would still say who an erased person was.
    mutating func forgetAliases(of user: UserID, _ effects: inout ApplyEffects) {
        for alias in self.slackAliases.all(of: .user(user)) {
            self.directory.slackAliases.remove(alias.text)
            self.record(.delete(kind: .slackAlias, key: Array(alias.text.utf8)), &effects)
            effects.accountsChanged = true
        }
    }

    /// A group keeps its aliases when it gets another handle.
    mutating func moveAliases(ofGroup old: String, to new: String, _ effects: inout ApplyEffects) {
        guard old != new, !old.isEmpty else { return }
        if let waiting = self.slackAliases.alias(of: .group(handle: new)) {
            // Apps know the group by another id already.
            let since = self.slackAliases.alias(of: .group(handle: old)) == nil ? self.clock : nil
            self.directory.slackAliases.remove(waiting.text)
            self.put(SlackAlias(waiting.text, for: waiting.subject, shownSince: since), &effects)
        }
        for alias in self.slackAliases.all(of: .group(handle: old)) {
            self.directory.slackAliases.remove(alias.text)
            self.put(SlackAlias(alias.text, for: .group(handle: new), shownSince: alias.shownSince), &effects)
        }
    }

    private mutating func put(_ alias: SlackAlias, _ effects: inout ApplyEffects) {
        self.directory.slackAliases.insert(alias)
        self.record(.put(kind: .slackAlias, key: Array(alias.text.utf8), value: alias.encoded), &effects)
        effects.accountsChanged = true
    }
}

extension SlackAlias.Subject {
    fileprivate var auditTarget: String {
        switch self {
        case .user(let user), .bot(let user), .app(let user): user.description
        case .channel(let channel): channel.description
        case .group(let handle): "@" + handle
        case .workspace: ""
        }
    }
}
