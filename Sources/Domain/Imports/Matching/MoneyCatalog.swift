import DomainCore
import DomainDonors
import DomainEvents
import KVStore

/// An organization's sales, deposits, invoices and promises in one currency, indexed for matching. It has no gifts:
/// ``MoneyMatcher`` finds those through their donors. Sales and deposits are *recorded*, and invoices and promises are
/// *due*.
struct MoneyCatalog {
    /// The most days between a record and its line, if the line quotes an invoice or deposits cheques that are in hand.
    static let maxDaysByReference = 31
    /// While an invoice is open, a more distant line is more likely its next instalment.
    private static let maxDaysWhileDue = 14

    let query: MoneyQuery
    private let isStatement: Bool
    private(set) var due: [MoneyItem] = []
    private var items: [MoneyReference: MoneyItem] = [:]
    private var recordedByAmount: [Int64: [MoneyItem]] = [:]
    private var dueByCode: [MoneyItem.Code: [MoneyItem]] = [:]
    private var dueByName: [String: [MoneyItem]] = [:]
    private var firstDueDay = Int.max

    /// - Parameter day: The day of the earliest line.
    init(for upload: GiftImport, from day: Int, _ snapshot: Snapshot, _ context: DonorContext) async throws {
        isStatement = upload.isStatement
        query = MoneyQuery(
            organization: upload.organization,
            events: try await snapshot.eventIDs(of: upload.organization).reversed(),
            since: CalendarDate(daysSince1970: max(0, day - Self.maxDaysByReference)),
            includesUndeposited: upload.isStatement
        )
        for provider in context.moneyProviders {
            for item in try await provider.money(matching: query, in: snapshot) {
                // The plan of an import that keeps no decisions can only refer to gifts and deposits.
                if item.money.currency == upload.currency, upload.keepsDecisions || item.id.kind == .deposit {
                    add(item)
                }
            }
        }
    }

    private mutating func add(_ item: MoneyItem) {
        items[item.id] = item
        guard item.id.kind.isDue else { return recordedByAmount[item.money.amount, default: []].append(item) }
        for code in item.codes { dueByCode[code, default: []].append(item) }
        guard item.money.amount > 0 else { return }
        due.append(item)
        firstDueDay = min(firstDueDay, item.date.daysSince1970)
        for key in item.comparisons.flatMap(\.keys) { dueByName[key, default: []].append(item) }
    }

    subscript(id: MoneyReference) -> MoneyItem? { items[id] }

    /// Returns the sales and deposits that may match a line.
    ///
    /// - Parameter donors: The donors who may be the line's payer.
    func recorded(like line: LineFacts, from donors: [Donor], payers: MoneyMatcher.Payers = .own) -> [MoneyMatch] {
        guard let items = recordedByAmount[line.entry.amount], !line.isFromGateway else { return [] }
        return items.compactMap { item in
            let age = line.day - item.date.daysSince1970
            guard abs(age) <= Self.maxDaysByReference else { return nil }
            let basis: MoneyMatch.Basis? =
                switch item.id.kind {
                case .sale: self.basis(ofSale: item, line, donors, payers, distance: abs(age))
                case .deposit: abs(age) > MoneyMatcher.maxDays ? nil : donors.isEmpty ? .total : .amount
                // The remaining kind is `undeposited`: cheques and cash in hand, which the line may deposit.
                default: age >= 0 && donors.isEmpty ? .amount : nil
                }
            let match = basis.map { MoneyMatch(id: item.id, basis: $0, distance: abs(age)) }
            return item.id.kind == .sale && isStatement ? match?.onStatement(line, item.payment) : match
        }
    }

    private func basis(
        ofSale sale: MoneyItem,
        _ line: LineFacts,
        _ donors: [Donor],
        _ payers: MoneyMatcher.Payers,
        distance: Int
    ) -> MoneyMatch.Basis? {
        let quoted = line.codes.flatMap { dueByCode[$0] ?? [] }
        if let invoice = quoted.first(where: { $0.codes.contains(where: sale.codes.contains) }) {
            return invoice.money.amount < line.entry.amount || distance <= Self.maxDaysWhileDue ? .reference : nil
        }
        guard distance <= MoneyMatcher.maxDays, quoted.isEmpty else { return nil }
        if sale.isPaid(by: Self.names(line, donors)) { return .name }
        if payers == .any, sale.method == .transfer { return .amount }
        return sale.names.isEmpty || line.entry.donor == nil && donors.isEmpty ? .amount : nil
    }

    /// Returns the invoices and promises that a line may pay: those that it quotes, and then those of its payer.
    func due(like line: LineFacts, from donors: [Donor]) -> [DueMatch] {
        let quoted = dueByCode.isEmpty ? [] : line.codes.flatMap { dueByCode[$0] ?? [] }
        let latestDay = line.day + Self.maxDaysByReference
        guard !quoted.isEmpty || firstDueDay <= latestDay else { return [] }
        let names = Self.names(line, donors)
        let named = names.flatMap(\.keys).flatMap { dueByName[$0] ?? [] }
            .filter { $0.date.daysSince1970 <= latestDay && $0.isPaid(by: names) }
        // A paddle's number is reused at every event, so unlike an invoice's number it also needs the payer's name.
        let certain = quoted.filter { $0.id.kind == .invoice || $0.isPaid(by: names) }
        var seen: Set<MoneyReference> = []
        return (certain + named + quoted).filter { seen.insert($0.id).inserted }.map { item in
            DueMatch(id: item.id, amount: item.money.amount, isQuoted: certain.contains { $0.id == item.id })
        }
    }

    /// Returns whether a line is probably a payment for tickets.
    func hasOrder(like line: LineFacts) -> Bool {
        recorded(like: line, from: []).contains { $0.basis <= .name }
            || due(like: line, from: []).contains { $0.id.kind == .invoice }
    }

    private static func names(_ line: LineFacts, _ donors: [Donor]) -> [PersonName.Comparison] {
        (line.possibleDonors.map(\.name) + donors.compactMap(\.name)).map { PersonName.Comparison(PersonName($0)) }
    }
}

extension MoneyItem {
    var comparisons: [PersonName.Comparison] { names.map { PersonName.Comparison(PersonName($0)) } }

    fileprivate func isPaid(by payers: [PersonName.Comparison]) -> Bool {
        comparisons.contains { payers.contains(where: $0.matches) }
    }
}
