import DomainCore
import DomainDonors

extension BatchPlanner {
    /// Stores a statement's line as undecided, unless it has a decision or an import without decisions has booked it.
    /// In the latter case, the line is stored as `recorded`. No money is booked here.
    mutating func planOpenLine(_ candidate: ImportCandidate) async throws {
        let payment = candidate.payment
        let stored = candidate.id.flatMap { decisions[$0] }
        let day = payment.entry.date
        batch.upload.days = upload.days.map { min(day, $0.lowerBound)...max(day, $0.upperBound) } ?? day...day
        if stored?.kind == .open || stored == nil && payment.isNegative { return decide(.open, candidate) }
        if stored == nil {
            var booked = giftsWithID(of: candidate).first { $0.money.amount == payment.entry.amount }
            if booked == nil {
                guard let content = candidate.contents.first(where: { self[$0].hasCopy(for: upload.id) }) else {
                    return decide(.open, candidate)
                }
                booked = try await gift(at: content, payment, to: candidate.event)
                meetBookedCopy(content)
            }
            decide(.recorded, candidate, target: booked.map { MoneyReference($0.id) })
        }
        batch.upload.skipped += 1
    }
}
