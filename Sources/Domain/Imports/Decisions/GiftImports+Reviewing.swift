package import DomainCore
package import DomainDonors
import DomainNotifications
import KVStore

/// A stored decision, with what else its line could be today.
package struct DecidedLine: Sendable {
    package let decision: LineDecision
    package let appearance: LineDecision.Appearance
    /// The gift, sale or deposit that the line is; the last one if it has several. Nil if there is none, or if it has
    /// been deleted or voided.
    package let subject: MoneyItem?
    /// Other recorded money that the line may be, and invoices and promises that it may pay. Empty for outgoing money.
    package let alternatives: [MoneyItem]
    /// Whether the line has booked money that staff have probably recorded again.
    package let mayBeDuplicate: Bool
}

extension GiftImports {
    /// The most recorded payments that are suggested for a line, and separately the most invoices and promises.
    private static let maxAlternatives = 10

    /// Returns a page of an import's decisions, in the file's order.
    ///
    /// - Parameter search: The text to find in the amount, or in the bank's description if the line still has one.
    package func decisions(
        of id: GiftImportID,
        matching search: TextSearch = TextSearch(""),
        _ page: PageRequest,
        for user: UserID
    ) async throws -> Page<DecidedLine> {
        let snapshot = try await context.database.snapshot()
        let upload = try await find(id, user, snapshot).record
        let list = DecisionKeys.lines(in: id, of: upload.organization)
        let read = { (request: PageRequest) in try await snapshot.page(LineDecision.byImport, under: list, request) }
        let found =
            if search.isEmpty {
                try await read(page)
            } else {
                try await ListCursor(read).page(page) {
                    search.matches([$0.record.text?.description, $0.record.money.text(in: .english)])
                }
            }
        let lines = try await review(found.items.map(\.record), in: upload, snapshot)
        return Page(items: lines, places: found.places, next: found.next)
    }

    /// Finds the alternatives to some decisions. The file has been deleted by now, so each line is matched by the name
    /// and reference of the money that it accounts for.
    ///
    /// - Parameter decisions: Each decision must appear in at least one import.
    func review(_ decisions: [LineDecision], in upload: GiftImport, _ snapshot: Snapshot) async throws -> [DecidedLine]
    {
        guard let firstDay = decisions.map(\.date.daysSince1970).min() else { return [] }
        let matcher = MoneyMatcher(upload, hasDecisions: true, payers: .any, context)
        let catalog = try await matcher.catalog(from: firstDay, snapshot)
        let subjects = try await snapshot.items(decisions.flatMap(\.claims), catalog)
        let lines = decisions.map { decision in
            let subject = decision.claims.last.flatMap { subjects[$0] }
            var entry = OfflineGiftEntry(amount: decision.money.amount, date: decision.date, method: .other, donor: nil)
            entry.donor = subject?.names.first.map { ContactDetails(name: $0) }
            entry.reference = subject?.reference
            return LineFacts(entry: entry)
        }
        let matches = try await matcher.matches(of: lines, snapshot)
        let items = try await snapshot.items(matches.flatMap(\.recorded).map(\.id), catalog)
        return zip(decisions, matches).map { decision, matches in
            let free = matches.recorded.filter { !$0.isClaimed && !decision.claims.contains($0.id) }
            // Gifts that only have the line's amount must not displace a probable repetition.
            let recorded = free.filter(\.isProbableRepetition) + free.filter { !$0.isProbableRepetition }
            let due = matches.due.compactMap { catalog[$0.id] } + catalog.due.filter { $0.money == decision.money }
            var seen = Set([decision.target])
            let all = (recorded.compactMap { items[$0.id] } + due).filter {
                $0.money.amount > 0 && seen.insert($0.id).inserted
            }
            let offered =
                all.filter { !$0.id.kind.isDue }.prefix(Self.maxAlternatives)
                + all.filter(\.id.kind.isDue).prefix(Self.maxAlternatives)
            let open = recorded.prefix(Self.maxAlternatives).filter { !decision.declined.contains($0.id.id) }
            let subject = decision.claims.last.flatMap { subjects[$0] }
            return DecidedLine(
                decision: decision,
                appearance: decision.appearances.first { $0.upload == upload.id } ?? decision.appearances[0],
                subject: subject,
                alternatives: decision.money.amount > 0 ? Array(offered) : [],
                mayBeDuplicate: subject != nil && decision.kind != .recorded
                    && open.contains(where: \.isProbableRepetition)
            )
        }
    }
}

extension MoneyMatch {
    /// A line such as `CHEQUE DEPOSIT` may have been booked as a donor's gift. That name must not hide the deposit.
    fileprivate var isProbableRepetition: Bool { basis < .amount || id.kind == .deposit }
}

extension Snapshot {
    /// Describes gifts and the items of a catalog. It omits what has been deleted or voided.
    fileprivate func items(_ ids: [MoneyReference], _ catalog: MoneyCatalog) async throws -> [MoneyReference: MoneyItem]
    {
        var found = ids.compactMap { catalog[$0] }
        let gifts = Set(ids.filter(\.kind.isGift).map(\.id)).sorted()
        if !gifts.isEmpty {
            let reader = try await GiftReader(of: catalog.query.organization, in: self, details: .donor)
            found += try await reader.gifts(withIDs: gifts).filter { !$0.isVoid }.map { MoneyItem($0) }
        }
        return Dictionary(found.map { ($0.id, $0) }) { first, _ in first }
    }
}
