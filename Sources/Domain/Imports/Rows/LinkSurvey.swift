import DomainCore
import DomainDonors

/// Finds the ``ImportLinks`` of a file, in whichever order its rows are. It keeps 56 bytes for each payment.
struct LinkSurvey {
    /// Bounds the search for a refund's payment. A file in which a refund has more candidates is refused.
    private static let maxCandidates = 10_000

    private struct Payment {
        let line: Int
        /// Hashes of the transaction id and of the donor. Each is 0 if the row has none.
        let id: UInt64
        let donor: UInt64
        /// Days since 1970.
        let day: Int
        let amount: Int64
        /// The amount less the refunds that have been linked so far.
        var remaining: Int64
        let role: RowClassifier.Role

        var twinKey: UInt64 { importHash("\(donor) \(day) \(amount)") }
    }

    private struct Refund {
        let row: Payment
        let relatedID: UInt64
        let refund: ImportLinks.Refund
        let hasUnknownValue: Bool
    }

    private var payments: [Payment] = []
    private var refunds: [Refund] = []
    private var links = ImportLinks()

    mutating func note(_ row: RowClassifier.Reading) {
        guard let payment = row.payment else { return }
        let entry = payment.entry
        let found = Payment(
            line: row.line,
            id: payment.transactionID.map(importHash) ?? 0,
            donor: entry.donor.map { importHash($0.name.searchable + " " + ($0.email?.lowercased() ?? "")) } ?? 0,
            day: entry.date.daysSince1970,
            amount: entry.amount,
            remaining: entry.amount,
            role: row.role
        )
        if row.role == .refund || row.role == .outgoing {
            let related = payment.relatedID.map(importHash) ?? 0
            refunds.append(
                Refund(row: found, relatedID: related, refund: .init(payment), hasUnknownValue: !row.unknown.isEmpty)
            )
        } else if !payment.isNegative {
            payments.append(found)
        }
    }

    /// - Throws: `invalid` if there are too many links.
    mutating func conclude(_ rules: ImportRules) throws -> ImportLinks {
        try linkRepetitions()
        try linkRefunds(rules)
        return links
    }

    private func checkSize() throws {
        guard links.count > ImportLinks.maxCount else { return }
        let rule = "must have at most \(ImportLinks.maxCount / 2) rows that refund or repeat another: divide it by year"
        throw DomainError.invalid("/file", "too-many-rows", rule)
    }

    /// Numbers the gifts that share a transaction id, and marks the failed and returned payments that resemble a gift.
    private mutating func linkRepetitions() throws {
        let ended = payments.filter { $0.role == .unpaid || $0.role == .returned }
        var unmatched = Set(ended.map(\.twinKey))
        var groups: [UInt64: (firstLine: Int, count: Int)] = [:]
        for gift in payments where gift.role == .gift {
            if !unmatched.isEmpty { unmatched.remove(gift.twinKey) }
            guard gift.id != 0 else { continue }
            if let group = groups[gift.id] {
                links[gift.line].repetition = group.count
                links[group.firstLine].sharesID = true
            }
            groups[gift.id, default: (gift.line, 0)].count += 1
            try checkSize()
        }
        for payment in ended {
            if groups[payment.id] != nil { links[payment.line].sharesID = true }
            if !unmatched.contains(payment.twinKey) { links[payment.line].hasTwin = true }
            try checkSize()
        }
    }

    /// Links each refund or outgoing row to a payment: by the id that it refers to, else by its own id, else by its
    /// donor. A doubtful link is deducted only if staff confirm it. A presumed one is deducted unless they deny it,
    /// but in a bank's file it needs their confirmation too.
    private mutating func linkRefunds(_ rules: ImportRules) throws {
        let wanted = Set(refunds.flatMap { [$0.relatedID, $0.row.id, $0.row.donor] }).subtracting([0])
        var indexes: [UInt64: [Int]] = [:]
        for (index, payment) in payments.enumerated() where payment.role != .unpaid {
            for key in [payment.id, payment.donor] where wanted.contains(key) {
                indexes[key, default: []].append(index)
            }
        }
        for refund in refunds {
            let row = refund.row
            // A refund that names its payment is never linked to another payment, even if the named one is not in the
            // file.
            let named = refund.relatedID == 0 ? indexes[row.id] : indexes[refund.relatedID] ?? []
            guard let index = try payment(of: row, among: named ?? indexes[row.donor] ?? [], isNamed: named != nil)
            else {
                continue
            }
            let gift = payments[index]
            let isUnexplained = row.role == .outgoing && gift.role == .gift
            // In a bank's file, each line gets its own question.
            let isBank = rules.isBank == true
            let isDoubtful = isUnexplained && !isBank && (refund.hasUnknownValue || gift.amount != row.amount)
            links[row.line].giftLine = gift.line
            links[row.line].isDoubtful = isDoubtful
            let isPresumed =
                rules.isPlanned && isUnexplained && (named == nil || isBank) && !isDoubtful
            links[row.line].isPresumed = isPresumed
            if isPresumed ? rules.isPresumedRefund(row.line) : !isDoubtful || rules.isRefund(row.line) == true {
                payments[index].remaining -= row.amount
                links[gift.line].refunds.append(refund.refund)
            }
            try checkSize()
        }
    }

    /// Chooses the payment that a refund belongs to. It prefers the same amount or, if the refund names an id, an
    /// earlier day. After that it prefers a payment that is marked as refunded, then a gift, and then the latest
    /// payment.
    private func payment(of refund: Payment, among indexes: [Int], isNamed: Bool) throws -> Int? {
        guard indexes.count <= Self.maxCandidates else {
            let rule = "must have at most \(Self.maxCandidates) payments of a donor who has a refund: divide it by year"
            throw DomainError.invalid("/file", "too-many-rows", rule)
        }
        func rank(_ index: Int) -> (Int, Int, Int) {
            let payment = payments[index]
            let role = payment.role == .returned ? 2 : payment.role == .gift ? 1 : 0
            let fits = isNamed ? payment.day <= refund.day : payment.remaining == refund.amount
            return (fits ? 1 : 0, role, payment.day)
        }
        return indexes.filter { isNamed || payments[$0].day <= refund.day && payments[$0].remaining >= refund.amount }
            .max { rank($0) < rank($1) }
    }
}
