package import DomainCore
package import DomainEvents
package import DomainNotifications
package import KVStore

/// A capability that keeps its own records of settled donations, such as lists and counters.
///
/// Each change is reported exactly once, by a job in the donor's home. Changes of one donation may arrive in any
/// order, and a donation that was settled below level 3 has no settlement.
package protocol DonationListener: Capability {
    /// Returns the writes for the job's commit. All homes run concurrently, so the writes should commute.
    static func donationsChanged(_ changes: [DonationChange], _ group: JobGroup) async throws -> JobChanges

    /// Announces the keys that `donationsChanged` usually reads for settled donations. See `Snapshot.expect(_:)`.
    static func expectReads(of donations: [Donation], in snapshot: Snapshot)

    /// Schedules jobs that carry the changes to other homes.
    ///
    /// - Parameter mails: The held emails with the donors' receipts, by the raw id of the donation. A listener whose
    ///   job must run before an email is sent removes the entry, and releases the email in that job's commit.
    static func forward(
        _ changes: [DonationChange],
        holding mails: inout [UInt64: DeliveryID],
        _ group: JobGroup,
        in txn: Transaction
    ) async throws
}

extension DonationListener {
    package static func expectReads(of donations: [Donation], in snapshot: Snapshot) {}

    package static func forward(
        _ changes: [DonationChange],
        holding mails: inout [UInt64: DeliveryID],
        _ group: JobGroup,
        in txn: Transaction
    ) async throws {}
}

/// A change in what causes hold of one donation.
package struct DonationChange: Sendable {
    /// The donation as it is now, which may include later changes.
    package let donation: Donation
    /// The time at which the donation began, not that of its charge or of this change.
    package let givenAt: Instant
    /// Whether the donation has just been paid. Otherwise it was refunded or charged back, or a dispute was won.
    package let isSettlement: Bool
    package let parts: [Part]

    package struct Part: Sendable {
        package let leg: Donation.Leg
        package let event: Event
        /// The difference in minor units. It is 0 if a dispute has only become final.
        package let amount: Int64
    }
}
