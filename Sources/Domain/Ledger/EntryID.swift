public import DomainCore

/// The id of a transfer's entries in the histories of its two accounts. Histories are ordered by it.
public struct EntryID: Identifier {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

extension Services {
    /// Returns an entry id for a pending transfer that is about to be posted, so that its entries appear among the
    /// newest of their histories.
    ///
    /// Call this right before the transaction that posts the transfer, and again before each retry.
    package func mintEntry() async throws -> EntryID { try await ids.mint(EntryID.self) }

    /// Returns distinct entry ids for transfers that are posted together, since they may share an account.
    package func mintEntries(_ count: Int) async throws -> [EntryID] { try await ids.mint(count).map { EntryID($0) } }
}
