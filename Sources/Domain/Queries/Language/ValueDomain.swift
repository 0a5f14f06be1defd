import DomainCalendar
import DomainCore
import DomainDispatch
import DomainDonors
import DomainLedger
import DomainMeetings
import DomainPayments
import DomainRecurringGifts
import DomainTickets

/// The values that a column or a function can have, where they are fewer than those of its type.
enum ValueDomain: Equatable {
    case unrestricted
    case unsigned
    case id
    case currency
    case choice([String])
    case period(QueryPeriod)

    init(_ field: QueryField, of table: QueryTable) {
        self =
            switch (field, table) {
            case (.id, _), (.eventId, _), (.meetingId, _), (.donorId, _): .id
            case (.date, _): .period(.day)
            case (.net, .books): .unrestricted
            case (.kind, .books): .choice(BookEntry.Kind.allCases.map(\.rawValue))
            case (.kind, .sales):
                .choice((BookEntry.Kind.payments.filter { $0 != .gift } + BookEntry.Kind.returns).map(\.rawValue))
            case (.asset, _): .choice(BookEntry.Asset.allCases.map(\.rawValue))
            case (.net, _), (.coveredFee, _): .unsigned
            case (.currency, _): .currency
            case (.amount, .movements), (.amount, .allDonations): .unrestricted
            case (.amount, _), (.returned, _), (.discount, _), (.tax, _), (.tip, _), (.minutes, _): .unsigned
            case (.source, .gifts): .choice(["wallet", "card"])
            case (.source, .allGifts), (.source, .allDonations), (.source, .books): .choice(ReceivedGift.methods)
            case (.source, .orders): .choice(OrderPayment.Method.allCases.map(\.name) + ["waived"])
            case (.status, .tickets), (.status, .allSales), (.status, .sales):
                .choice(Ticket.Status.allCases.map(\.name))
            case (.status, .refunds), (.status, .allRefunds): .choice(Refund.Status.allCases.map(\.name))
            case (.status, .orders): .choice(Order.Status.allCases.map(\.name))
            case (.status, .recurringGifts): .choice(RecurringGiftState.Status.allCases.map(\.name))
            case (.reason, .recurringGifts): .choice(RecurringGiftState.Reason.allCases.map(\.name))
            case (.interval, _): .choice(GiftInterval.allCases.map(\.name))
            case (.settlement, _): .choice(OrderSettlement.allCases.map(\.name))
            case (.outcome, _): .choice(Order.Outcome.allCases.map(\.name))
            case (.answer, _): .choice(MeetingAnswer.allCases.map(\.name))
            case (.account, _): .choice(Fund.allCases.map(\.name))
            case (.kind, _): .choice(Transfer.Kind.allCases.map(\.name) + Transfer.Label.allCases.map(\.name))
            default: .unrestricted
            }
    }

    /// Completes the sentence "It is …".
    var summary: String {
        switch self {
        case .unrestricted: "any value"
        case .unsigned: "never negative"
        case .id: "an id, which consists of digits"
        case .currency: "a code such as 'EUR'"
        case .choice(let names): "one of " + names.joined(separator: ", ")
        case .period(.day): "a date such as '2027-03-28'"
        case .period(.week): "a Monday such as '2027-03-22'"
        case .period(.month): "a month such as '2027-03'"
        case .period(.quarter): "a quarter such as '2027-Q1'"
        case .period(.year): "a year such as '2027'"
        }
    }

    /// Returns the text to compare with, or nil if comparing with this one makes no sense.
    func normalized(_ text: String, for comparison: QueryComparison) -> String? {
        let word = text.split { $0.isWhitespace || $0 == "_" }.joined(separator: "-")
        switch self {
        case .period(let period): return Self.normalized(text, period, for: comparison)
        case .id where comparison.isEquality: return UInt64(word).map { String($0) }
        case .currency where comparison.isEquality: return Currency(word.uppercased())?.code
        case .choice(let names) where comparison.isEquality: return names.first { $0 == word.lowercased() }
        default: return text
        }
    }

    private static func normalized(_ text: String, _ period: QueryPeriod, for comparison: QueryComparison) -> String? {
        if let exact = period.normalized(text) {
            let isMidweek = period == .week && CalendarDate(exact)?.dayOfWeek != .monday
            return isMidweek && comparison.isEquality ? nil : exact
        }
        // A longer period is a prefix of its parts, so it sorts just before the first of them.
        guard comparison.isHalfOpenBound else { return nil }
        let month = period == .day || period == .week ? QueryPeriod.month.normalized(text) : nil
        return month ?? QueryPeriod.year.normalized(text)
    }
}
