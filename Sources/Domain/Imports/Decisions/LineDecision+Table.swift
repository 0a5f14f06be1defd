package import DomainCore
import DomainDonors
import KVStore

/// The prefixes of decisions and their indexes. Every key ends with a ``LineID``.
enum DecisionKeys {
    static func all(of organization: OrganizationID) -> DomainKey { prefix(4, organization) }

    static func decision(_ id: LineID, of organization: OrganizationID) -> DomainKey {
        all(of: organization).appending(line: id)
    }

    static func lines(in upload: GiftImportID, of organization: OrganizationID) -> DomainKey {
        prefix(5, organization).appending(upload)
    }

    /// The lines that account for some recorded money. These are not Gift Aid claims.
    static func claims(of money: MoneyReference, _ organization: OrganizationID) -> DomainKey {
        prefix(6, organization).appending(byte: UInt8(money.kind.rawValue)).appending(money.id)
    }

    static func lines(from payer: UInt64, of organization: OrganizationID) -> DomainKey {
        prefix(7, organization).appending(payer)
    }

    /// The lines that have a gift, a payment or parts. A line that staff have left out in a reconciliation has a part
    /// too.
    static func booked(by organization: OrganizationID) -> DomainKey { prefix(8, organization) }

    static func booked(on days: ClosedRange<CalendarDate>, by organization: OrganizationID) -> KeyRange {
        let last = booked(by: organization).appendingNewestFirst(UInt64(days.upperBound.daysSince1970))
        let first = booked(by: organization).appendingNewestFirst(UInt64(days.lowerBound.daysSince1970))
        return KeyRange(last.bytes, first.range.upper)
    }

    static func open(of organization: OrganizationID) -> DomainKey { prefix(10, organization) }

    static func memory(of standingOrder: UInt64, _ organization: OrganizationID) -> DomainKey {
        prefix(11, organization).appending(standingOrder)
    }

    private static func prefix(_ byte: UInt8, _ organization: OrganizationID) -> DomainKey {
        DonorKeys.rows(.importIndexes, of: organization).appending(byte: byte)
    }
}

extension DomainKey {
    fileprivate func appending(line id: LineID) -> DomainKey { appending(id.digest).appending(UInt64(id.occurrence)) }
}

extension LineID {
    fileprivate init(endOf key: [UInt8]) {
        let number = { (bytes: ArraySlice<UInt8>) -> UInt64 in bytes.reduce(0) { $0 << 8 | UInt64($1) } }
        self.init(digest: number(key.suffix(16).prefix(8)), occurrence: Int(clamping: number(key.suffix(8))))
    }
}

extension LineDecision: TableRecord {
    package static let table = RecordTable<LineDecision>(
        TableDeclaration(
            .importIndexes,
            "line-decisions",
            key: "organization │ 4 │ keyed digest of the line │ occurrence",
            value: .record(LineDecision.self),
            personalData: .deleted,
            where: .byte(4...4, at: 8)
        ),
        indexes: [byImport, byClaim, byPayer, bookedByDay, openByDay, byStandingOrder],
        key: { DecisionKeys.decision($0.id, of: $0.organization) }
    )

    static let byImport = index(5, "import-decisions", key: "import │ line") { decision in
        decision.appearances.map {
            DecisionKeys.lines(in: $0.upload, of: decision.organization).appending(UInt64($0.line))
        }
    }

    private static let byClaim = index(6, "money-decisions", key: "kind │ gift, sale or deposit") { decision in
        decision.claims.map { DecisionKeys.claims(of: $0, decision.organization) }
    }

    private static let byPayer = index(7, "payer-decisions", key: "keyed digest │ latest day first") { decision in
        guard let payer = decision.payer, decision.offlineGift != nil else { return [] }
        return [DecisionKeys.lines(from: payer, of: decision.organization).appendingNewestFirst(decision.day)]
    }

    private static let bookedByDay = index(8, "booked-decisions", key: "latest day first") { decision in
        guard decision.kind == .gift || decision.kind == .payment || !decision.parts.isEmpty else { return [] }
        return [DecisionKeys.booked(by: decision.organization).appendingNewestFirst(decision.day)]
    }

    static let openByDay = index(10, "open-lines", key: "day │ line") { decision in
        guard decision.kind == .open, let line = decision.appearances.first?.line else { return [] }
        return [DecisionKeys.open(of: decision.organization).appending(decision.day).appending(UInt64(line))]
    }

    private static let byStandingOrder = index(11, "remembered-payers", key: "keyed digest │ latest first") {
        decision in
        guard let payer = decision.standingOrder, let time = decision.answeredAt else { return [] }
        return [DecisionKeys.memory(of: payer, decision.organization).appendingNewestFirst(time)]
    }

    private var day: UInt64 { UInt64(date.daysSince1970) }

    private static func index(
        _ byte: UInt8,
        _ name: String,
        key: String,
        _ prefixes: @escaping @Sendable (LineDecision) -> [DomainKey]
    ) -> TableIndex<LineDecision> {
        TableIndex<LineDecision>(
            .importIndexes,
            name,
            key: "organization │ \(byte) │ \(key) │ decision",
            where: .byte(byte...byte, at: 8),
            entries: { decision in prefixes(decision).map { IndexEntry($0.appending(line: decision.id)) } },
            record: { DecisionKeys.decision(LineID(endOf: $0.keyBytes), of: OrganizationID(try $0.number(at: 0))) }
        )
    }
}

extension Snapshot {
    /// Returns the decisions that still apply. A decision lapses if an undo has deleted its gift.
    func decisions(_ ids: [LineID], of organization: OrganizationID) async throws -> [LineID: LineDecision] {
        if ids.isEmpty { return [:] }
        let keys = ids.map { DecisionKeys.decision($0, of: organization) }
        let stored = try await optionalRecords(LineDecision.self, at: keys).compactMap(\.self)
        let gifts = stored.compactMap(\.offlineGift)
        let found = try await entries(at: gifts.map { DonorKeys.gift($0, of: organization) })
        let deleted = Set(zip(gifts, found).filter { $1 == nil }.map(\.0))
        let valid = stored.filter { $0.offlineGift.map(deleted.contains) != true }
        return Dictionary(valid.map { ($0.id, $0) }) { first, _ in first }
    }

    /// Returns all decisions under each prefix from ``DecisionKeys``.
    func decisions(under lists: [DomainKey], of organization: OrganizationID) async throws -> [[LineDecision]] {
        try await decisions(listedAt: allKeys(in: lists.map(\.range)), of: organization)
    }

    /// Returns the first decisions under each prefix of an index that lists the latest first.
    func latestDecisions(
        _ count: Int,
        under lists: [DomainKey],
        of organization: OrganizationID
    ) async throws -> [[LineDecision]] {
        try await decisions(listedAt: firstKeys(under: lists, limit: count), of: organization)
    }

    private func decisions(listedAt keys: [[[UInt8]]], of organization: OrganizationID) async throws -> [[LineDecision]]
    {
        let ids = keys.map { list in list.map { LineID(endOf: $0) } }
        var seen: Set<LineID> = []
        let found = try await decisions(ids.joined().filter { seen.insert($0).inserted }, of: organization)
        return ids.map { list in list.compactMap { found[$0] } }
    }

    /// Returns the lines on some days: first the lines that have parts, a gift or a payment, latest first, and then the
    /// undecided lines.
    func lines(on days: ClosedRange<CalendarDate>, of organization: OrganizationID) async throws -> [LineDecision] {
        let open = DecisionKeys.open(of: organization)
        let first = UInt64(days.lowerBound.daysSince1970)
        let last = UInt64(days.upperBound.daysSince1970)
        let ranges = [
            DecisionKeys.booked(on: days, by: organization),
            KeyRange(open.appending(first).bytes, open.appending(last).range.upper),
        ]
        return Array(try await decisions(listedAt: allKeys(in: ranges), of: organization).joined())
    }

    /// Returns the earliest of some days that has a line which was decided at or after an instant.
    ///
    /// The time of a decision is the version of the line's entry in the index of booked lines. Unlike the line's
    /// record, that entry is not written again when a later file repeats the line.
    func firstDay(
        in days: ClosedRange<CalendarDate>,
        decidedSince instant: Instant,
        of organization: OrganizationID
    ) async throws -> CalendarDate? {
        var earliest: LineID?
        // The pages of a single range arrive in order.
        try await forEachPage(in: [DecisionKeys.booked(on: days, by: organization)]) { entries in
            if let found = entries.last(where: { $0.entry.version.instant >= instant }) {
                earliest = LineID(endOf: found.key)
            }
        }
        guard let earliest else { return nil }
        return try await record(LineDecision.self, at: DecisionKeys.decision(earliest, of: organization))?.record.date
    }

    /// Returns the lines of each of one organization's imports, whatever their decisions are.
    ///
    /// - Parameter limit: The most lines to read in all. If the files have more lines, each file gets an equal share of
    ///   at least eight lines, half from its beginning and half from its end.
    func lines(in uploads: [GiftImport], limit: Int) async throws -> [[LineDecision]] {
        guard let organization = uploads.first?.organization else { return [] }
        let fits = uploads.map(\.position.line).reduce(0, +) <= limit
        let half = fits ? limit : max(4, limit / uploads.count / 2)
        let ranges = uploads.flatMap { upload -> [KeyRange] in
            let list = DecisionKeys.lines(in: upload.id, of: organization)
            let tail = list.appending(UInt64(max(0, upload.position.line + 1 - half))).bytes
            return [KeyRange(list.bytes, tail), KeyRange(tail, list.range.upper)]
        }
        let ends = try await firstKeys(in: ranges, limit: half).map { keys in keys.map { LineID(endOf: $0) } }
        var seen: Set<LineID> = []
        let found = try await decisions(ends.joined().filter { seen.insert($0).inserted }, of: organization)
        return uploads.indices.map { index in (ends[2 * index] + ends[2 * index + 1]).compactMap { found[$0] } }
    }

    /// Returns the decisions that account for each item.
    func claims(of money: [MoneyReference], _ organization: OrganizationID) async throws -> [[LineDecision]] {
        try await decisions(under: money.map { DecisionKeys.claims(of: $0, organization) }, of: organization)
    }
}
