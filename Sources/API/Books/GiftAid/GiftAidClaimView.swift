import APIGiving
import APIPageFramework
import APISiteServices
import APISpreadsheets

/// A claim or its preview, for the partial `gift-aid-lines`.
struct GiftAidClaimView: Sendable {
    struct Line: Sendable {
        let gift: String
        let declaration: String
        let who: String
        let details: String
        let amount: String

        fileprivate init(_ line: GiftAidLine, remark: String? = nil) {
            gift = "\(line.gift)"
            declaration = "\(line.declaration)"
            who = "\(line.firstName) \(line.lastName)"
            details = "\(line.date.bookDay) · \(remark ?? line.reason?.words ?? "\(line.house), \(line.postcode)")"
            amount = pounds(line.amount)
        }
    }

    let id: String
    let day: String
    let amount: String
    let tax: String
    /// `earliest` and `overclaimed` fill the two boxes above HMRC's schedule, in HMRC's formats.
    let earliest: String?
    let overclaimed: String?
    /// Whether gifts or adjustments did not fit, and are left for the next claim.
    let hasMore: Bool
    let isWithdrawn: Bool
    let payment: String?
    /// What the charity owes HMRC, if more was over-claimed than is claimed.
    let owed: String?
    private(set) var gifts: [Line] = []
    private(set) var adjustments: [Line] = []
    /// The gifts that are left out until their declaration is corrected.
    private(set) var held: [Line] = []
    /// Each pair of merged names.
    private(set) var merges: [String] = []
    /// The gifts of the fifth year, and the day of the first of them.
    private(set) var older: [Line] = []
    private(set) var oldestDay: String?
    /// How many imported gifts the claim leaves out, such as `2 imported gifts`.
    private(set) var omitted: String?

    init(_ claim: GiftAidClaim, _ visit: GiftAidVisit) {
        id = claim.id.description
        day = visit.day(at: claim.createdAt).bookDay
        amount = Self.pounds(claim.amount)
        tax = Self.pounds(claim.tax)
        earliest = claim.earliestDate.map { GiftAidSchedule.cell($0) }
        overclaimed = claim.adjusted == 0 ? nil : GiftAidSchedule.cell(pence: claim.overclaimedTax)
        hasMore = claim.hasMore
        isWithdrawn = claim.isWithdrawn
        let paid = claim.paid ?? 0
        payment = claim.paidOn.map {
            "\(paid < 0 ? "You repaid" : "HMRC paid") \(Self.pounds(abs(paid))) on \($0.bookDay)"
        }
        owed = claim.due < 0 ? Self.pounds(-claim.due) : nil
    }

    init(_ schedule: GiftAidSchedule, _ visit: GiftAidVisit) {
        self.init(schedule.claim, visit)
        gifts = schedule.gifts.map { Line($0) }
        adjustments = schedule.adjustments.map { Line($0) }
        held = schedule.held.map { Line($0.line, remark: $0.doubt.words) }
        let pairs = schedule.otherNames.map { "\($0.name) and \($0.line.firstName) \($0.line.lastName)" }
        merges = Set(pairs).sorted()
        older = schedule.olderGifts.map { Line($0) }
        oldestDay = schedule.olderGifts.first?.date.description
        let count = schedule.omittedImportedGifts
        omitted = count == 0 ? nil : DonorsText.count(count, "imported gift")
    }

    private static func pounds(_ pence: Int64) -> String { MoneyText.exact(Money(pence, GiftAidChoice.currency)) }
}

extension TaxDetails.Doubt {
    fileprivate var words: String {
        switch self {
        case .couple: "It names more than one person, or the gift is from a merged donor with another name"
        case .company: "It names a company"
        case .title: "It has a title instead of a first name"
        case .address: "It has neither a full UK postcode nor another country"
        }
    }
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
