import Domain
import DomainHarness
import Raft

/// The people, places and prices of one run.
struct DispatchPlan: Sendable {
    struct Helper: Sendable {
        let user: UserID
        let skills: [String]
        /// Nil for all zones.
        let zones: [String]?
        /// Never answers an offer, and begins only one shift.
        let isAsleep: Bool
    }

    /// A manager's personal organization. All of them engage all helpers, so they compete for them.
    struct Provider: Sendable {
        let manager: UserID
        let details: DispatchService.Details
        let promo: DispatchPromoDraft

        var organization: OrganizationID { .personal(manager) }
        var currency: Currency { details.terms.currency }
    }

    /// Makes only the requests of ``DispatchProbes``.
    static let prober = UserID(40)
    /// Low enough that two orders paid in cash exceed it.
    static let debtLimit = 30

    let center: GeoPoint
    let helpers: [Helper]
    let requesters: [UserID]
    let providers: [Provider]
    let commissionBasisPoints: Int
    /// How long the clients run at least. Three offers need 15 seconds to expire.
    let minimumTime: Duration
    /// Whether the last searches are left to their timers, instead of being cancelled. Virtual time is what a run costs,
    /// so only some runs wait for this, or for ``DispatchProbes``.
    let awaitsSearches: Bool
    let hasProbes: Bool

    init(_ generator: inout SeededGenerator) {
        func pick<Item>(_ items: Item...) -> Item { items[Int(generator.next() % UInt64(items.count))] }
        // A city, the date line and a pole.
        let (latitude, longitude) = pick((47_376_900, 8_541_700), (-16_800_000, 180_000_000), (89_995_000, 0))
        let center = Self.point(latitude, longitude)
        self.center = center
        let hasSleeper = generator.next() % 16 == 0
        minimumTime = .seconds(hasSleeper ? 19 : 4)
        awaitsSearches = pick(true, false, false, false)
        hasProbes = pick(true, false)
        helpers = (1...pick(3, 4, 6)).map { (number: UInt64) in
            Helper(
                user: UserID(number),
                skills: pick(["lift"], ["lift", "sign"], ["lift", "sign"]),
                zones: pick(nil, nil, nil, ["outer"]),
                isAsleep: hasSleeper && number == 2
            )
        }
        // The first helper also makes requests, which they must not be offered.
        requesters = [UserID(1)] + (21...pick(22, 23)).map { (number: UInt64) in UserID(number) }
        commissionBasisPoints = pick(0, 1_500, 1_500, 3_333)
        providers = ["USD", pick("USD", "JPY", "KWD")].enumerated().map { index, code in
            let currency = Currency(code) ?? PaymentNode.currency
            var terms = ServiceTerms(currency: currency)
            terms.baseFee = pick(0, 50, 99)
            terms.minuteFee = pick(0, 7, 20)
            terms.cancelFee = pick(0, 25, 40)
            terms.taxBasisPoints = pick(0, 810, 2_500)
            terms.minimumMinutes = pick(0, 0, 3)
            terms.searchMeters = pick(1_200, 5_000)
            terms.searchSeconds = pick(2, 6)
            terms.offerSeconds = 5
            terms.freeCancelSeconds = pick(0, 1)
            terms.noShowSeconds = pick(0, 1)
            terms.paymentSeconds = pick(0, 1, 3)
            let zones = [
                ServiceZone(name: "inner", center: center, radiusMeters: 600, surcharge: pick(0, 15)),
                ServiceZone(name: "outer", center: center, radiusMeters: 20_000),
            ]
            let reduction: PromoTerms.Reduction = pick(.percent(33), .percent(100), .amount(30))
            let limit: Int64 = pick(20, 200)
            let manager = UserID(31 + UInt64(index))
            return Provider(
                manager: manager,
                details: .init(name: "Help", zones: zones, skills: ["lift"], terms: terms),
                promo: .init(
                    code: "HELP\(index)",
                    organization: .personal(manager),
                    currency: currency,
                    reduction,
                    maxDiscount: limit,
                    budget: 3 * limit
                )
            )
        }
    }

    /// Returns a point within about 1.5 km of the center.
    func randomPoint(_ draw: (Int) -> Int) -> GeoPoint {
        let width = center.latitude > 89 ? 180_000_000 : 9_000
        return Self.point(
            Int(center.latitudeMicrodegrees) + draw(10_001) - 5_000,
            Int(center.longitudeMicrodegrees) + draw(2 * width) - width
        )
    }

    func point(metersSouth meters: Int) -> GeoPoint {
        Self.point(Int(center.latitudeMicrodegrees) - 9 * meters, Int(center.longitudeMicrodegrees))
    }

    private static func point(_ latitude: Int, _ longitude: Int) -> GeoPoint {
        let wrapped = longitude > 180_000_000 ? longitude - 360_000_000 : longitude
        guard let point = GeoPoint(latitudeMicrodegrees: Int64(latitude), longitudeMicrodegrees: Int64(wrapped)) else {
            preconditionFailure("a plan's points are valid")
        }
        return point
    }
}
