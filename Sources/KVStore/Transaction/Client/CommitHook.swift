/// Adds to, or refuses, the writing transactions of one request, whichever service runs them.
package protocol CommitHook: Sendable {
    /// Runs after the closure of each attempt that has changes. An error has the same effect as one of that closure.
    ///
    /// - Returns: Whether ``didCommit()`` should follow if this attempt commits.
    func willCommit(_ transaction: Transaction) async throws -> Bool

    func didCommit()
}

extension Database {
    /// Applies to ``transact(patience:_:)``. Unstructured tasks inherit it, and may outlive the request.
    @TaskLocal package static var commitHook: (any CommitHook)?
}

extension Transaction {
    /// Whether the changes so far can commit on a full disk because they add no data.
    package var onlyDeletes: Bool { draft.changes.allSatisfy { $0.kind == .delete } }

    package func hasChanged(_ key: [UInt8]) -> Bool { draft.changes.contains { $0.key == key } }

    /// Returns the hook, if it wants to be notified of the commit.
    func run(_ hook: any CommitHook) async throws -> (any CommitHook)? {
        guard !draft.changes.isEmpty else { return nil }
        return try await hook.willCommit(self) ? hook : nil
    }
}
