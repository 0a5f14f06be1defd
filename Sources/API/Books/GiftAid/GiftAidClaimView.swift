internal import APIFrame
internal import APIPlatform
internal import APISpreadsheets

/// A claim or its preview, for the partial `gift-aid-lines`.
struct GiftAidClaimView: Sendable {
    struct Line: Sendable {
        let gift: String
        let declaration: String
        let who: String
        let details: String
        let amount: String

        fileprivate init(_ line: GiftAidLine) {
            (gift, declaration, who) = ("\(line.gift)", "\(line.declaration)", "\(line.firstName) \(line.lastName)")
            details = "\(line.date.bookDay) · \(line.reason?.words ?? "\(line.house), \(line.postcode)")"
            amount = pounds(line.amount)
        }
    }

    let id: String
    let day: String
    let amount: String
    let tax: String
    /// The two boxes above HMRC's schedule, in its formats.
    let earliest: String?
    let overclaimed: String?
    let hasMore: Bool
    let isWithdrawn: Bool
    private(set) var gifts: [Line] = []
    private(set) var adjustments: [Line] = []

    init(_ claim: GiftAidClaim, _ visit: GiftAidVisit) {
        (id, day) = (claim.id.description, visit.day(at: claim.createdAt).bookDay)
        (amount, tax) = (Self.pounds(claim.amount), Self.pounds(claim.tax))
        earliest = claim.earliestDate.map { GiftAidSchedule.cell($0) }
        overclaimed = claim.adjusted == 0 ? nil : GiftAidSchedule.cell(pence: claim.overclaimedTax)
        (hasMore, isWithdrawn) = (claim.hasMore, claim.isWithdrawn)
    }

    init(_ schedule: GiftAidSchedule, _ visit: GiftAidVisit) {
        self.init(schedule.claim, visit)
        (gifts, adjustments) = (schedule.gifts.map(Line.init), schedule.adjustments.map(Line.init))
    }

    private static func pounds(_ pence: Int64) -> String { MoneyText.exact(Money(pence, GiftAidChoice.currency)) }
}

extension GiftAidLine.Reason {
    fileprivate var words: String {
        switch self {
        case .returned: "Refunded or charged back"
        case .voided: "Voided or removed"
        case .excluded: "Excluded"
        case .undeclared: "No longer covered by this declaration"
        }
    }
}
