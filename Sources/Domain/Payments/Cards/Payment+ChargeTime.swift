package import DomainCore
package import KVStore

extension FeatureLevel {
    /// The time of a charge, companies as online donors, the tax details of a gift with tickets, and the tax terms of
    /// offline gifts.
    package static let taxFacts: FeatureLevel = 5
}

extension Payment {
    /// The offsets of all time zones are multiples of it.
    private static let quarterHourMilliseconds: UInt64 = 900_000

    /// Returns the time of the charge, unless it is on the day of `known` in every time zone. Most records therefore
    /// need not store it.
    package func chargeTime(unlessNear known: Instant) -> Instant? {
        let quarter = Self.quarterHourMilliseconds
        return charged.flatMap { $0.milliseconds / quarter == known.milliseconds / quarter ? nil : $0 }
    }
}
