import ChatModel

/// A change of the directory that sockets announce.
package enum DirectoryEdit: Sendable {
    /// It was created, changed or deleted.
    case userGroup(UserGroupID)
    /// It was added or removed.
    case emoji(String)
    /// The settings after the change.
    indirect case workspace(WorkspaceSettings)
}
