import DomainCalendar
package import DomainCore
import DomainDonors
import KVStore

/// A movement of the account `bank` that the books have, or that a line can record.
package struct BankEntry: Sendable {
    /// `match` ties a line to a movement that the books already have. The other actions record a new movement.
    package enum Action: Sendable { case match, pay, deposit, bounce, refund }

    package let action: Action
    package let item: MoneyItem
    package let movement: OfflinePayment.Movement.Kind
    /// The day of the movement for a match. For any other action, the first day on which the action is possible.
    package let date: CalendarDate
    /// Negative if the money goes out.
    package fileprivate(set) var money: Money
    /// The deposit, if the entry is one of its items. Some banks list each item on a line of its own.
    fileprivate(set) var deposit: MoneyItem?
    /// Whether a statement that was confirmed as an import may have the entry's line, without naming the record.
    fileprivate var mayHaveLine = false

    /// Identifies the entry. It changes whenever something changes that staff have seen and that affects the booking.
    var key: String { "\(action) \(item.id.kind.rawValue) \(item.id.id) \(date) \(money.amount)" }
    /// Whether a line may take only a part of the amount.
    var isDivisible: Bool { action == .pay || action == .refund }
    /// Whether the record does not say how the money was paid, as in many spreadsheets. Such money may match a line,
    /// but it is not expected on a statement.
    var isElsewhere: Bool { item.method?.account == .elsewhere }

    fileprivate init(
        _ action: Action,
        _ item: MoneyItem,
        _ movement: OfflinePayment.Movement.Kind,
        _ amount: Int64,
        on date: CalendarDate
    ) {
        self.action = action
        self.item = item
        self.movement = movement
        self.date = date
        money = Money(amount, item.money.currency)
    }
}

/// The movements of the account `bank` in an organization's books around some days, less what decided lines have
/// explained.
///
/// The book is derived from the payments and the decisions each time, so a correction of either shows at once.
///
/// No payment is marked as reconciled, so no writer of payments knows about statements. Money that staff record after
/// its line was decided is never refused, and shows as an unexplained movement.
///
/// The book reads the payments and not the lines of the books, because those include every online gift of the period,
/// and a closed month holds a correction as two lines. It omits the repayments of a cause's debt to the platform, and
/// the payouts that only an adjustment for closed months contains.
struct BankBook {
    /// Bounds the reading: a record is offered to the lines within this many days. Money that is still due is offered
    /// at any age.
    static let maxDays = 183

    /// Every entry that a line may still match or record.
    private(set) var entries: [BankEntry] = []
    /// The movements that a decided line explains, in full or in part.
    private(set) var explained: [BankEntry] = []
    /// For each decided line, the amount for which the books have movements.
    private(set) var covered: [LineID: Int64] = [:]
    /// The decided lines of statements that account for each record.
    private var claims: [MoneyReference: [LineDecision]] = [:]
    /// The imports that may have booked refunds. They are read only if a gift with a line has such a refund.
    private var imports: [GiftImport] = []

    /// The recorded movements that a statement should show, and that no line explains.
    var unexplained: [BankEntry] {
        entries.filter { $0.action == .match && $0.deposit == nil && !$0.isElsewhere && !$0.mayHaveLine }
    }
    var explainingLines: [LineDecision] { explained.flatMap { lines(explaining: $0.item) } }

    func lines(explaining item: MoneyItem) -> [LineDecision] { claims[item.id] ?? [] }

    /// - Parameter amounts: A gift that was received elsewhere is read only if it has one of these amounts.
    init(near days: [CalendarDate], amounts: [Int64] = [], _ reader: BankReader) async throws {
        guard let first = days.min(), let last = days.max() else { return }
        let since = CalendarDate(daysSince1970: max(0, first.daysSince1970 - Self.maxDays))
        let items = try await reader.items(on: since...last.adding(days: Self.maxDays), amounts: Set(amounts))
        try await add(items, of: reader.organization, reader.snapshot)
    }

    /// Compares the records of some entries with the decisions of a later snapshot.
    init(renewing entries: [BankEntry], of organization: OrganizationID, _ snapshot: Snapshot) async throws {
        var seen: Set<MoneyReference> = []
        let items = (entries.map(\.item) + entries.compactMap(\.deposit)).filter { seen.insert($0.id).inserted }
        try await add(items, of: organization, snapshot)
    }

    private mutating func add(_ items: [MoneyItem], of organization: OrganizationID, _ snapshot: Snapshot) async throws
    {
        var seen: Set<MoneyReference> = []
        let ids = items.filter { !$0.isDue }.flatMap(\.claimedIDs).filter { seen.insert($0).inserted }
        claims = Dictionary(uniqueKeysWithValues: zip(ids, try await snapshot.bankClaims(of: ids, organization)))
        if items.contains(where: { !importedRefunds(of: $0).isEmpty }) {
            let all = snapshot.all(GiftImport.byOrganization, under: ImportKeys.imports(of: organization))
            imports = try await all.collect { !$0.record.isReconciled }.map(\.record)
        }
        var deposits: [MoneyReference: (item: MoneyItem, unexplained: Int64)] = [:]
        for item in items where item.payment == nil && (item.money.amount != 0 || item.id.kind == .invoice) {
            let whole = BankEntry(item.isDue ? .pay : .match, item, .received, item.money.amount, on: item.date)
            let rest = item.isDue ? [whole] : subtractLines(from: [whole])
            entries += rest
            for id in item.contents { deposits[id] = (item, rest.first?.money.amount ?? 0) }
        }
        for var item in items {
            guard let payment = item.payment, payment.status != .removed else { continue }
            let deposit = deposits[item.id]
            item.depositedOn = deposit?.item.date ?? item.depositedOn
            addMovements(of: item, payment)
            guard let deposit, payment.inHand > 0, payment.inHand <= deposit.unexplained,
                deposit.item.contents.count > 1, claims[item.id]?.contains(where: { $0.money.amount > 0 }) != true
            else { continue }
            var single = BankEntry(.match, item, .received, payment.inHand, on: deposit.item.date)
            single.deposit = deposit.item
            entries.append(single)
        }
    }

    private mutating func addMovements(of item: MoneyItem, _ payment: OfflinePayment) {
        // A statement that was confirmed as an import has the lines of its refunds, but they do not name the gift.
        let imported = importedRefunds(of: item)
        let skipped = imported.filter { !isFromList($0) }.map(\.date)
        let movements = payment.movements.filter {
            $0.account != .hand || $0.kind == .bounced && item.depositedOn != nil
        }
        .filter { $0.kind != .refunded || !skipped.contains($0.date) }
        let rest = subtractLines(from: movements.map { BankEntry(.match, item, $0.kind, $0.amount, on: $0.date) })
        let isInImport = claims[item.id]?.contains(where: \.parts.isEmpty) == true
        for var entry in rest {
            entry.mayHaveLine = isInImport && entry.movement == .refunded && imported.contains { $0.date == entry.date }
            entries.append(entry)
        }
        if payment.inHand > 0, item.depositedOn == nil {
            entries.append(BankEntry(.deposit, item, .received, payment.inHand, on: payment.date))
        }
        if let day = item.depositedOn, payment.method == .cheque, !payment.isVoid {
            entries.append(BankEntry(.bounce, item, .bounced, -payment.money.amount, on: day))
        }
        // A cheque in hand is refunded by handing it back. Money that leaves the bank for it is more likely its bounce.
        let isChequeInHand = payment.method == .cheque && item.depositedOn == nil
        if payment.method.finalAccount == .bank, payment.net.amount > 0, !isChequeInHand {
            entries.append(BankEntry(.refund, item, .refunded, -payment.net.amount, on: payment.date))
        }
    }

    /// Returns the refunds that files have booked for a gift that has a line.
    private func importedRefunds(of item: MoneyItem) -> [OfflineRefund] {
        guard item.id.kind.isGift, claims[item.id]?.isEmpty == false else { return [] }
        return item.payment?.refunds.filter { !$0.isByHand } ?? []
    }

    /// An organization's imports run one at a time, so a refund's time identifies the import that booked it.
    private func isFromList(_ refund: OfflineRefund) -> Bool {
        let started = imports.compactMap { upload in upload.confirmedAt.map { (time: $0, upload: upload) } }
        let origin = started.filter { $0.time <= refund.recordedAt }.max { $0.time < $1.time }
        return origin?.upload.isStatement == false
    }

    /// Returns the part of one record's movements that no line explains.
    private mutating func subtractLines(from movements: [BankEntry]) -> [BankEntry] {
        var rest = movements
        for (line, amount) in shares(of: movements) {
            let rank = { (entry: BankEntry) in entry.misfit(to: amount, of: line) }
            let possible = rest.indices.filter { rest[$0].money.amount.signum() == amount.signum() }
            guard let index = possible.min(by: { rank(rest[$0]) < rank(rest[$1]) }) else { continue }
            let open = rest[index].money
            let taken = abs(amount) < abs(open.amount) ? amount : open.amount
            explained.append(rest[index])
            covered[line.id, default: 0] += taken
            rest[index].money = Money(open.amount - taken, open.currency)
        }
        return rest.filter { $0.money.amount != 0 }
    }

    /// Returns the lines that account for one record's movements. Those that fit a movement best come first, so that a
    /// line whose own movement was removed does not take theirs.
    private func shares(of movements: [BankEntry]) -> [(line: LineDecision, amount: Int64)] {
        var shares: [(line: LineDecision, amount: Int64, misfit: (Int64, Int))] = []
        for id in movements.first?.item.claimedIDs ?? [] {
            for line in claims[id] ?? [] {
                for amount in line.amounts(of: id) {
                    let best = movements.map { $0.misfit(to: amount, of: line) }.min(by: <)
                    if let best { shares.append((line, amount, best)) }
                }
            }
        }
        return shares.sorted { $0.misfit < $1.misfit }.map { ($0.line, $0.amount) }
    }
}

extension Snapshot {
    /// Returns the lines of statements that account for each item. A row in a list of gifts explains no movement.
    fileprivate func bankClaims(
        of money: [MoneyReference],
        _ organization: OrganizationID
    ) async throws -> [[LineDecision]] {
        let all = try await claims(of: money, organization)
        let uploads = Set(all.joined().filter(\.parts.isEmpty).flatMap(\.appearances).map(\.upload)).sorted()
        if uploads.isEmpty { return all }
        let imports = try await optionalRecords(GiftImport.self, at: uploads.map(ImportKeys.giftImport))
        let lists = Set(imports.compactMap(\.self).filter { !$0.isStatement }.map(\.id))
        return all.map { lines in
            lines.filter {
                $0.appearances.isEmpty || !$0.parts.isEmpty || !lists.isSuperset(of: $0.appearances.map(\.upload))
            }
        }
    }
}

extension BankEntry {
    /// Returns the number of days between the entry and a line.
    func distance(to line: LineDecision) -> Int { abs(date.daysSince1970 - line.date.daysSince1970) }

    /// Returns how far the entry is from a part of a line: first in its amount, and then in days.
    fileprivate func misfit(to amount: Int64, of line: LineDecision) -> (Int64, Int) {
        (abs(money.amount - amount), distance(to: line))
    }
}

extension MoneyItem {
    /// The ids under which a line may account for this item. A line may name an item of a deposit, or the cheques in
    /// hand from which staff later made the deposit.
    fileprivate var claimedIDs: [MoneyReference] {
        [id] + contents + contents.map { MoneyReference(.undeposited, $0.id) }
    }
}

extension LineDecision {
    /// Returns the amounts with which the line accounts for a record that it claims.
    func amounts(of id: MoneyReference) -> [Int64] {
        parts.isEmpty ? [money.amount] : parts.filter { $0.target == id }.map(\.amount)
    }
}
