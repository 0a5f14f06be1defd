import DomainAccounts
package import DomainCore
import DomainDonors
import DomainEvents
import DomainNotifications
import KVStore

extension GiftImports {
    /// Books each line in its own commit, with all of its parts or none. For managers and owners. Idempotent.
    ///
    /// A refused line does not affect the others. Each line is refused while an import of the organization is running
    /// or being undone. A line that already has the same answer counts as booked.
    ///
    /// - Returns: A sentence for each line that was refused.
    package func decide(
        _ answers: [(line: LineID, answer: LineAnswer)],
        of organization: OrganizationID,
        by user: UserID
    ) async throws -> [LineID: String] {
        let snapshot = try await context.snapshot(for: user, of: organization)
        let stored = try await snapshot.decisions(answers.map(\.line), of: organization)
        let lines = answers.filter { !$0.answer.options.isEmpty }.compactMap { stored[$0.line] }
        let amounts = lines.map(\.money.amount)
        let reader = BankReader(of: organization, in: snapshot, context)
        let book = try await BankBook(near: lines.map(\.date), amounts: amounts, reader)
        let finder = OptionFinder(book)
        let key = LineKey(try await snapshot.contactBook(of: organization)?.record, context.secrets)
        var refusals: [LineID: String] = [:]
        for (id, answer) in answers {
            do {
                let fingerprint = key.map(answer.fingerprint)
                guard let line = try LineBooking.pendingLine(stored[id], fingerprint) else { continue }
                var booking = try LineBooking(line, answer, finder, by: user, context)
                booking.memory = PayerMemory(key)
                booking.fingerprint = fingerprint
                _ = try await context.database.transact { [booking] in try await booking.write(in: $0) }
            } catch let error as DomainError {
                refusals[id] = error.faults.first.map(Self.sentence) ?? error.detail
            }
        }
        return refusals
    }

    private static func sentence(_ error: DomainError.Fault) -> String {
        if error.pointer == "/donorId" {
            return "This donor has been deleted. Choose another, or leave the field empty."
        }
        let subjects = [
            "/name": "donor", "/eventId": "cause", "/date": "day", "/amount": "amount",
        ]
        return "The \(subjects[error.pointer] ?? "payment") \(error.detail)."
    }
}

/// Divides a line among what staff have chosen, and books the parts as if staff had recorded them. A *share* is an
/// amount that a chosen entry takes. Entries that must be taken whole come first, and then payments and refunds, which
/// may be partial.
private struct LineBooking {
    private static let changed = refusal("The books have changed, or another line has taken this money. Choose again.")

    var memory: PayerMemory?
    /// The digest of the answer, by which a retry is recognized.
    var fingerprint: UInt64?
    private let line: LineDecision
    private let answer: LineAnswer
    private let user: UserID
    private let context: DonorContext
    private var shares: [(entry: BankEntry, amount: Int64)] = []
    /// The amount of the line that the shares do not cover.
    private var rest: Int64

    private var organization: OrganizationID { line.organization }

    init(
        _ line: LineDecision,
        _ answer: LineAnswer,
        _ finder: OptionFinder,
        by user: UserID,
        _ context: DonorContext
    ) throws {
        self.line = line
        self.answer = answer
        self.user = user
        self.context = context
        rest = line.money.amount
        let options = answer.options.isEmpty ? [] : finder.options(of: line)
        let entries = try answer.options.flatMap { id in
            guard let option = options.first(where: { $0.id == id }) else { throw Self.changed }
            return option.entries
        }
        let keys = Set(entries.map(\.key))
        let deposits = entries.compactMap(\.deposit?.id)
        guard keys.count == entries.count, !entries.contains(where: { deposits.contains($0.item.id) }) else {
            throw Self.refusal("You have chosen the same money twice.")
        }
        // A gift's bounce or refund saves its own donor book, and a second book would not see the first one's writes.
        guard entries.count(where: { $0.action == .bounce || $0.action == .refund }) <= 1 else {
            throw Self.refusal(
                "A line can record one bounce or refund. Record the others on their payments' pages first."
            )
        }
        for entry in entries.filter({ !$0.isDivisible }) + entries.filter(\.isDivisible) { try take(entry) }
        if rest != 0 { try placeRest() }
        shares.removeAll { $0.amount == 0 }
    }

    /// Returns the line if it is undecided, or nil if it already has the answer with this fingerprint. Otherwise
    /// throws.
    static func pendingLine(_ stored: LineDecision?, _ fingerprint: UInt64?) throws -> LineDecision? {
        if stored?.kind == .open { return stored }
        if let fingerprint, stored?.answer == fingerprint { return nil }
        let detail = "Somebody has decided this line differently, or undone its statement. Your choice was not saved."
        throw DomainError(.conflict, "illegal-transition", detail)
    }

    private static func refusal(_ sentence: String) -> DomainError { DomainError(.invalid, "invalid", sentence) }

    private mutating func take(_ entry: BankEntry) throws {
        let isTooMuch = abs(entry.money.amount) > abs(rest)
        guard rest != 0, entry.isDivisible || !isTooMuch else {
            throw Self.refusal("You have chosen more than the line's amount. If a record is wrong, correct it first.")
        }
        let amount = isTooMuch ? rest : entry.money.amount
        shares.append((entry, amount))
        rest -= amount
    }

    private mutating func placeRest() throws {
        switch answer.rest {
        case nil:
            let left = Money(abs(rest), line.money.currency).text(in: .english)
            throw Self.refusal("\(left) of the line is left. Choose what that is.")
        case .gift: if rest < 0 { throw Self.refusal("Money that went out cannot be a gift.") }
        case .ignored: break
        case .overpayment:
            guard let index = shares.lastIndex(where: { $0.entry.action == .pay && $0.entry.item.id.kind != .promise })
            else { throw Self.refusal("Only an invoice or a Gift Aid claim can be overpaid.") }
            shares[index].amount += rest
            rest = 0
        }
    }

    // MARK: Writing

    func write(in txn: Transaction) async throws {
        try await context.authorize(user, for: organization, in: txn)
        try await txn.requireNoImport(of: organization)
        let book = try await DonorBook(of: organization, in: txn, context)
        let snapshot = book.reader.snapshot
        let stored = try await snapshot.decisions([line.id], of: organization)[line.id]
        guard let old = try Self.pendingLine(stored, fingerprint),
            let id = old.appearances.last?.upload,
            var upload = try await txn.record(GiftImport.self, at: ImportKeys.giftImport(id))?.record
        else { return }
        let matches = shares.map(\.entry).filter { $0.action == .match }
        let current = try await BankBook(renewing: matches, of: organization, snapshot)
        guard Set(current.entries.map(\.key)).isSuperset(of: matches.map(\.key)) else { throw Self.changed }

        upload.actor = user
        var decision = old
        decision.answer = fingerprint
        decision.conclude(with: try await bookShares(for: upload, in: book) + bookRest(for: upload, in: book))
        if shares.isEmpty { memory?.apply(answer.memoryChange, to: &decision, snapshot.timestamp) }
        decision.dropUnerasableText()
        try await book.save()
        try await txn.save(decision, replacing: old)
        try await txn.touchContactBook(of: organization)
        try await txn.count(decision, in: id, sign: 1)
        if decision.bookedParts.isEmpty { return }
        try await context.services.recordActivity(
            ActivityAction("bank-line-booked", "booked a line of a bank statement"),
            by: user,
            for: organization,
            subject: id.rawValue,
            amount: Money(decision.bookedParts.amount, line.money.currency),
            in: txn
        )
    }

    private func bookShares(for upload: GiftImport, in book: DonorBook) async throws -> [LinePart] {
        guard let keeper = context.bankKeeper else { throw Self.changed }
        let clerk = BankClerk(line, by: user, context)
        var parts: [LinePart] = []
        for (entry, amount) in shares {
            switch entry.action {
            case .match: parts.append(LinePart(.match, entry.item.id, amount: amount))
            case .bounce: parts.append(LinePart(.bounce, entry.item.id, amount: amount))
            case .refund: parts.append(LinePart(.refund, entry.item.id, amount: amount))
            case .pay:
                parts.append(LinePart(.pay, try await pay(amount, of: entry, for: upload, in: book), amount: amount))
            case .deposit: break
            }
        }
        for part in parts where part.isKeepers { try await keeper.book(part, clerk, in: book.txn) }
        let held = shares.filter { $0.entry.action == .deposit }
        if held.isEmpty { return parts }
        let deposit = try await keeper.deposit(held.map(\.entry.item.id), clerk, in: book.txn)
        return parts + [LinePart(.deposit, deposit, amount: held.reduce(0) { $0 + $1.amount })]
    }

    /// Pays an invoice, a promise or a claim, and returns the record that has the movement.
    private func pay(
        _ amount: Int64,
        of due: BankEntry,
        for upload: GiftImport,
        in book: DonorBook
    ) async throws -> MoneyReference {
        if due.item.id.kind == .claim { return due.item.id }
        var entry = line.facts.entry
        entry.amount = amount
        var payment = LinePayment(
            decision: line,
            due: due.item.id,
            amount: min(amount, due.money.amount),
            entry: entry,
            contact: nil
        )
        payment.returnsExcess = amount > due.money.amount
        guard let paid = try await payment.write(for: upload, in: book, context)?.claims.first else {
            throw Self.refusal("This amount is no longer due, or a card payment for it is in progress. Choose again.")
        }
        return paid
    }

    private func bookRest(for upload: GiftImport, in book: DonorBook) async throws -> [LinePart] {
        if rest == 0 { return [] }
        guard case .gift(let choice, let cause) = answer.rest else { return [LinePart(.ignore, nil, amount: rest)] }
        guard try await context.eventForGifts(cause, of: organization, in: book.txn).currency == upload.currency else {
            throw Self.refusal("Choose a cause in \(upload.currency.code).")
        }
        let donor = try await choice?.resolved(under: "", of: organization, book.reader.snapshot)
        if let id = donor?.id { try await book.prepareForGift(id) }
        var entry = line.facts.entry
        entry.amount = rest
        let gift = try await upload.newGift(entry, from: donor?.id, to: cause, at: book.now, context)
        try await book.add([(gift, donor?.name.map { ContactDetails(name: $0) })])
        return [LinePart(.gift, MoneyReference(gift.id), amount: rest)]
    }
}

extension Transaction {
    /// Adds the gifts and payments of a line's parts to the figures of a statement. A `sign` of -1 subtracts them.
    func count(_ decision: LineDecision, in id: GiftImportID, sign: Int) async throws {
        guard !decision.bookedParts.isEmpty,
            let old = try await record(GiftImport.self, at: ImportKeys.giftImport(id))?.record
        else { return }
        var upload = old
        let gifts = decision.bookedParts.filter { $0.action == .gift }
        upload.booked = max(0, old.booked + sign * gifts.count)
        upload.bookedSum = max(0, old.bookedSum + Int64(sign) * gifts.amount)
        upload.payments = max(0, old.payments + sign * (decision.bookedParts.count - gifts.count))
        try await save(upload, replacing: old)
    }
}
