package import DomainCore
package import DomainEvents

/// A capability that keeps its own records of settled donations, such as lists and counters.
///
/// Each change is reported exactly once, by a job in the donor's home, from feature level 3. Changes of one donation
/// may arrive in any order, and a donation that an earlier release settled has no settlement.
package protocol DonationListener: Capability {
    /// Returns the writes for the job's commit. All homes run concurrently, so the writes should commute.
    static func donationsChanged(_ changes: [DonationChange], _ group: JobGroup) async throws -> JobChanges
}

/// A change in what causes hold of one donation.
package struct DonationChange: Sendable {
    /// The donation as it is now, which may include later changes.
    package let donation: Donation
    /// The time of the donation, not of this change.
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
