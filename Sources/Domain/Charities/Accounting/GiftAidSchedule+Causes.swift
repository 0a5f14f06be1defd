import DomainCalendar
import DomainCore

extension GiftAidSchedule {
    /// The most causes of a claim, because booking each costs two operations in one transaction. ``GiftAidPlanner``
    /// leaves the lines of further causes to the next claim.
    static let maxCauses = 100

    /// Returns the claim's lines, with its income divided among the causes of its gifts.
    func bookLines(in zone: NamedTimeZone) -> [BookLine] {
        let lines = claim.bookLines(in: zone)
        guard let income = lines.first else { return [] }
        let parts = taxByCause.map { event, tax in
            var line = income
            line.event = event
            line.money = Money(tax, income.money.currency)
            return line
        }
        return parts + lines.dropFirst()
    }

    /// The tax for each cause, which adds up to the amount that is due. HMRC rounds the claim as a whole, so the
    /// largest part takes the rounding difference.
    private var taxByCause: [(event: EventID?, tax: Int64)] {
        var amounts: [EventID?: Int64] = [:]
        for line in gifts { amounts[line.event, default: 0] += line.amount }
        for line in adjustments { amounts[line.event, default: 0] -= line.amount }
        var parts: [(event: EventID?, tax: Int64)] = amounts.map { ($0.key, $0.value / GiftAidClaim.giftPerTax) }
        guard !parts.isEmpty else { return [(nil, claim.due)] }
        parts.sort { ($0.tax.magnitude, $0.event?.rawValue ?? 0) > ($1.tax.magnitude, $1.event?.rawValue ?? 0) }
        let oddPence = claim.due - parts.reduce(0) { $0 + $1.tax }
        parts[0].tax += oddPence
        // A claim from below level 9 may have more causes. Its smallest parts stay as they were booked.
        for index in parts.indices.dropFirst(Self.maxCauses) { parts[index].event = nil }
        return parts
    }
}
