import APIPageFramework
import APISiteServices
import DomainDispatch
import DomainPositions

/// Formats the quantities of dispatch for display.
enum DispatchText {
    /// For example `45 min` or `1 h 15 min`.
    static func duration(minutes: Int) -> String {
        guard minutes >= 60 else { return "\(minutes) min" }
        return "\(minutes / 60) h" + (minutes % 60 == 0 ? "" : " \(minutes % 60) min")
    }

    static func duration(seconds: Int) -> String {
        seconds >= 60 && seconds % 60 == 0 ? duration(minutes: seconds / 60) : tr(seconds, "a second", "{n} seconds")
    }

    /// For example `400 m`, `1.3 km` or `25 km`.
    static func distance(_ meters: Double) -> String {
        if meters < 995 { return "\(Int((meters / 10).rounded()) * 10) m" }
        let tenths = Int((meters / 100).rounded())
        guard tenths < 100, tenths % 10 != 0 else { return MoneyText.grouped(UInt64((tenths + 5) / 10)) + " km" }
        return decimal(tenths, digits: 1) + " km"
    }

    /// Formats a number of hundredths or thousandths without trailing zeros: `8.1`.
    static func decimal(_ value: Int, digits: Int) -> String {
        let unit = (0..<digits).reduce(1) { unit, _ in unit * 10 }
        var fraction = String(unit + value % unit).dropFirst()
        while fraction.last == "0" { fraction.removeLast() }
        return "\(value / unit)" + (fraction.isEmpty ? "" : MoneyText.decimalSeparator + fraction)
    }

    static func percent(basisPoints: Int) -> String { decimal(basisPoints, digits: 2) + "\u{A0}%" }

    static func rating(_ mean: Double?) -> String {
        mean.map { tr("\(decimal(Int(($0 * 10).rounded()), digits: 1)) of 5") } ?? "Not rated yet"
    }

    /// For example `$5 plus $24 an hour`.
    static func price(_ terms: ServiceTerms) -> String {
        let text = { MoneyText.short(Money($0, terms.currency)) }
        let parts =
            (terms.baseFee > 0 ? [text(terms.baseFee)] : [])
            + (terms.minuteFee > 0 ? [tr("\(text(terms.minuteFee * 60)) an hour")] : [])
        return parts.isEmpty ? CountText.capital(tr("free")) : parts.joined(separator: " " + tr("plus") + " ")
    }

    /// Returns when cancelling costs money, or nil if it never does.
    static func cancellation(_ terms: ServiceTerms) -> String? {
        guard terms.cancelFee > 0 else { return nil }
        let net = MoneyText.short(Money(terms.cancelFee, terms.currency))
        let fee = terms.taxBasisPoints > 0 ? tr("\(net) plus tax") : net
        let grace = duration(seconds: terms.freeCancelSeconds)
        return tr("Cancelling is free until \(grace) after a helper has accepted, and if the helper is late.")
            + " " + tr("Otherwise, and once the helper has arrived, it costs \(fee).")
    }
}

/// A list of labelled values, for the partial `dispatch-facts`.
struct FactList: Sendable {
    struct Line: Sendable {
        let label: String
        var text: String?
        var time: Moment?
        var isAmount = false
        var isSum = false
    }

    private(set) var lines: [Line] = []

    init() {}

    /// Adds a line unless the value is nil.
    mutating func add(_ label: String, _ text: String?) { if let text { lines.append(Line(label: label, text: text)) } }

    mutating func add(_ label: String, at time: Instant?, now: Instant) {
        if let time { lines.append(Line(label: label, time: Moment(time, now: now))) }
    }

    /// Adds an amount. An amount of 0 is left out, unless it is a sum.
    mutating func add(_ label: String, _ money: Money, isSum: Bool = false) {
        guard money.amount != 0 || isSum else { return }
        lines.append(Line(label: label, text: MoneyText.exact(money), isAmount: true, isSum: isSum))
    }
}

extension FactList {
    /// Lists the items of a bill and its total.
    ///
    /// - Parameters:
    ///   - base: The label of the base fee, which is also where a bill has a cancellation fee.
    ///   - minutes: The billed or expected duration.
    init(_ bill: OrderBill, base: String = tr("Base fee"), minutes: Int?, _ terms: ServiceTerms, total: String) {
        self.init()
        let money = { Money($0, bill.currency) }
        let billed = min(max(minutes ?? 0, terms.minimumMinutes), terms.maximumMinutes)
        let rate = MoneyText.short(money(terms.minuteFee * 60))
        add(base, money(bill.baseFee))
        add(tr("\(DispatchText.duration(minutes: billed)) at \(rate) an hour"), money(bill.time))
        addAdjustments(of: bill, taxBasisPoints: terms.taxBasisPoints)
        add(total, bill.money, isSum: true)
    }

    mutating func addAdjustments(of bill: OrderBill, taxBasisPoints: Int) {
        let money = { Money($0, bill.currency) }
        add(tr("Area surcharge"), money(bill.surcharge))
        add(tr("Promo code"), money(-bill.discount))
        add(tr("Tax, \(DispatchText.percent(basisPoints: taxBasisPoints))"), money(bill.tax))
        add(tr("Tip"), money(bill.tip))
    }

    mutating func add(_ details: RequestDetails, now: Instant) {
        add(tr("Address"), details.address)
        add(tr("Location"), details.place?.description)
        add(tr("Starts"), at: details.startsAt, now: now)
        add(tr("Estimated duration"), details.minutes.map(DispatchText.duration(minutes:)))
        add(tr("For"), details.recipient)
        add(tr("Skills"), details.skills.isEmpty ? nil : details.skills.joined(separator: ", "))
        add(tr("Note"), details.note)
    }
}

/// A row that links to a request, an order or an invoice, for the partial `dispatch-row`.
struct DispatchRow: Sendable {
    let href: String
    /// Shown before the name.
    var leadingTime: Moment?
    let name: String
    var detail: String?
    var time: Moment?
    var amount: String?
    var state: String?
    var tone = ""
}
