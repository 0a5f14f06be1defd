package import DomainCore

extension Payment {
    /// The offset of every time zone is a multiple of this duration.
    private static let quarterHourMilliseconds: UInt64 = 900_000

    /// Returns the time of the charge. The result is nil if that time is unknown, or if it is in the same quarter of an
    /// hour as `known`, and thus on the same day in every time zone. Most records therefore need not store the time.
    package func chargeTime(unlessNear known: Instant) -> Instant? {
        let quarter = Self.quarterHourMilliseconds
        return charged.flatMap { $0.milliseconds / quarter == known.milliseconds / quarter ? nil : $0 }
    }
}
