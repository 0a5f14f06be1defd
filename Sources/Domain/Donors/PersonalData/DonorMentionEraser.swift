package import DomainCore
package import KVStore

/// A capability that stores text which can name a donor, and must erase that text when the donor is deleted.
package protocol DonorMentionEraser: Capability {
    /// Runs before the record is deleted, so that a retry still has the donor's name. It must be idempotent.
    static func eraseMentions(of donor: DonorRecord, in database: Database) async throws
}
