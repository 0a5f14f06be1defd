import DomainCore
import DomainDonors
import DomainEvents
import DomainTickets
import KVStore

/// The money that some of an import's rows have booked, with the dependents of its ``MoneyRemoval`` and the other
/// imports that contain it. An undo, a reopening and a changed decision plan their writes from it.
///
/// | what relies on the money                 | an undo   | a changed decision |
/// | ---------------------------------------- | --------- | ------------------ |
/// | a deposit, a refund, a bounce, a promise | keeps it  | is refused         |
/// | a write-off of the rest of a promise     | keeps it  | is refused         |
/// | another line                             | keeps it  | is refused         |
/// | a corrected sale or movement             | keeps it  | is refused         |
/// | a corrected or voided gift               | keeps it  | removes it         |
/// | a document that its payer has            | keeps it  | removes it         |
///
/// A changed decision may remove more, because staff have chosen that one line. An undo keeps all gifts and sales of a
/// line if it keeps one, because the line then stays decided and a later file could not book the others again.
struct BookedMoney {
    /// The reason to list, if money has several.
    private static let precedence: [KeptMoney.Reason] = [.deposit, .staff, .document, .promise, .otherImport]

    /// The donors that must stay even if they lose their last gift.
    private(set) var donors: Set<DonorID> = []
    /// The other finished imports that contain one of the gifts, with the time of their confirmation.
    private(set) var imports: [GiftImportID: Instant] = [:]
    /// The other finished imports that may repeat rows, oldest first. They are read only if a row or a line is in more
    /// imports than it can list.
    private var repeatingImports: [GiftImport] = []
    private var dependents: [MoneyReference: [Dependent]] = [:]
    /// The decisions whose lines account for each gift. These are not Gift Aid claims.
    private var claims: [OfflineGiftID: [LineDecision]] = [:]
    private var gifts: [OfflineGiftID: OfflineGift] = [:]
    private var sales: [ReservationID: OfflineSale] = [:]
    /// The deposits, bounces, refunds and Gift Aid payments of the lines that have changed since they were booked.
    private var changedParts: [LineID: [LinePart]] = [:]

    /// Examines some gifts and some lines, with everything else that those lines or the gifts' lines have booked.
    init(
        gifts wanted: [OfflineGift] = [],
        rows: [DonorDigest: ImportedRow] = [:],
        lines: [LineDecision] = [],
        in upload: GiftImport,
        _ snapshot: Snapshot,
        _ context: DonorContext
    ) async throws {
        let organization = upload.organization
        try await add(wanted, of: organization, snapshot)
        let allLines = lines + wanted.compactMap(line(thatBooked:))
        let others = Set(allLines.flatMap { $0.created(.offlineGift) }.map { OfflineGiftID($0.id) }).subtracting(
            gifts.keys
        )
        let otherGifts = try await snapshot.offlineGifts(withIDs: others.sorted(), of: organization)
        try await add(otherGifts.compactMap(\.self), of: organization, snapshot)
        let saleIDs = Set(allLines.flatMap { $0.created(.sale) }.map { ReservationID($0.id) }).sorted()
        let saleKeys = saleIDs.map { OfflineSale.key($0, of: organization) }
        for case let sale? in try await snapshot.optionalRecords(OfflineSale.self, at: saleKeys) {
            sales[sale.id] = sale
        }
        var movements: [MoneyRemoval.Movement] = []
        for line in lines { movements += try await snapshot.movements(of: line) }
        let removal = MoneyRemoval(
            organization: organization,
            gifts: wanted + otherGifts.compactMap(\.self),
            sales: saleIDs.compactMap { sales[$0] },
            movements: movements,
            snapshot: snapshot
        )
        for dependent in try await context.dependents.of(removal) { add(dependent) }
        let holders =
            rows.values.flatMap(\.allHolders).map(\.upload)
            + claims.values.joined().flatMap(\.appearances).map(\.upload)
        let keys = Set(holders).subtracting([upload.id]).sorted().map(ImportKeys.giftImport)
        for case let other? in try await snapshot.optionalRecords(GiftImport.self, at: keys) where other.status == .done
        {
            imports[other.id] = other.confirmedAt ?? other.createdAt
        }
        let mayOmitImports =
            rows.values.contains(where: \.mayOmitHolders)
            || (lines + claims.values.joined()).contains(where: \.mayOmitAppearances)
        guard mayOmitImports else { return }
        let all = snapshot.all(GiftImport.byOrganization, under: ImportKeys.imports(of: organization))
        repeatingImports = try await all.collect().map(\.record).filter { other in
            other.id != upload.id && other.status == .done && other.duplicateOf == nil
                && (other.isReconciled || other.skipped + other.updated > 0)
        }.sorted { $0.id < $1.id }
    }

    // MARK: Results

    /// Returns the gifts that a line has created and that still exist.
    func gifts(of line: LineDecision) -> [OfflineGift] {
        line.created(.offlineGift).compactMap { gifts[OfflineGiftID($0.id)] }
    }

    func sales(of line: LineDecision) -> [OfflineSale] {
        line.created(.sale).compactMap { sales[ReservationID($0.id)] }
    }

    func changedParts(of line: LineDecision) -> [LinePart] { changedParts[line.id] ?? [] }

    /// Returns why an undo must keep a gift or a sale for its own sake, or nil if nothing relies on it.
    func reason(toKeep money: MoneyReference) -> KeptMoney.Reason? {
        let kinds = dependents[money]?.map(\.kind) ?? []
        return Self.precedence.first { kinds.contains($0.name) }
    }

    /// Returns why an undo must keep the gifts and sales of a line, or nil if it can remove them all.
    func reason(toKeep line: LineDecision) -> KeptMoney.Reason? {
        (line.created(.offlineGift) + line.created(.sale)).compactMap { reason(toKeep: $0) }.first
    }

    func line(thatBooked gift: OfflineGift) -> LineDecision? {
        claims[gift.id]?.first { $0.created(.offlineGift).contains(MoneyReference(gift.id)) }
    }

    /// Returns whether a dependent blocks the removal of a gift or a sale, as a deposit does.
    func isInUse(_ money: MoneyReference) -> Bool { dependents[money]?.contains { $0.effect == .blocks } == true }

    /// Returns whether a write-off relies on a gift. A write-off is a gift's only blocking dependent of kind `staff`.
    func hasWriteOff(after gift: OfflineGiftID) -> Bool {
        let all = dependents[MoneyReference(gift)] ?? []
        return all.contains { $0.effect == .blocks && $0.kind == KeptMoney.Reason.staff.name }
    }

    /// Returns whether a line's decision must stay, because something relies on what the line has booked.
    func preventsChange(of line: LineDecision) -> Bool {
        let isGiftNeeded = gifts(of: line).contains { gift in
            let isShared = claims[gift.id]?.contains { $0.id != line.id } == true
            let hasMoved = !gift.refunds.isEmpty || gift.payment.bouncedOn != nil || gift.isVoidedByImport
            return isShared || hasMoved || isInUse(MoneyReference(gift.id))
        }
        let isSaleNeeded = sales(of: line).contains { $0.payment.status != .removed && isInUse(MoneyReference($0)) }
        return isGiftNeeded || isSaleNeeded || !changedParts(of: line).isEmpty
    }

    /// Returns the other imports whose files contain a gift.
    ///
    /// - Parameter row: The gift's row, less the copies that the undo has removed so far.
    func holders(of gift: OfflineGift, _ row: ImportedRow?) -> [GiftImportID] {
        if gift.isVoidedByImport { return [] }
        let byRow = row.map { row in row.allHolders.filter { row.source != nil || $0.copies >= row.booked } } ?? []
        let byDecision = (claims[gift.id] ?? []).flatMap(\.appearances)
        return (byRow.map(\.upload) + byDecision.map(\.upload)).filter { imports[$0] != nil }
    }

    /// Returns the import to which an undo passes a gift. If the gift is in more imports than its row or line can list,
    /// this may be an import that does not contain it. The undo of that import then passes it on or removes it.
    func heir(of gift: OfflineGift, _ row: ImportedRow?) -> GiftImportID? {
        if let holder = holders(of: gift, row).first { return holder }
        let mayOmitImports =
            row?.mayOmitHolders == true || claims[gift.id]?.contains(where: \.mayOmitAppearances) == true
        guard mayOmitImports, !gift.isVoidedByImport else { return nil }
        let listed = Set(row?.allHolders.map(\.upload) ?? [])
        return repeatingImports.first { !listed.contains($0.id) && $0.days?.contains(gift.date) != false }?.id
    }

    /// Returns whether an import that a line does not list may contain it.
    func mayBeInUnlistedImport(_ line: LineDecision) -> Bool {
        line.mayOmitAppearances && repeatingImports.contains { $0.days?.contains(line.date) != false }
    }

    // MARK: Reading

    private mutating func add(_ new: [OfflineGift], of organization: OrganizationID, _ snapshot: Snapshot) async throws
    {
        if new.isEmpty { return }
        for (gift, lines) in zip(new, try await snapshot.claims(of: new.map { MoneyReference($0.id) }, organization)) {
            gifts[gift.id] = gift
            claims[gift.id] = lines
        }
    }

    private mutating func add(_ dependent: Dependent) {
        precondition(
            !dependent.subjects.isEmpty && Self.precedence.contains { $0.name == dependent.kind },
            "A dependent of a removal needs subjects and a reason, or an undo would ignore it"
        )
        for subject in dependent.subjects {
            switch subject {
            case let money as MoneyReference:
                let gift = OfflineGiftID(money.id)
                let isOwnPayment =
                    dependent.kind == KeptMoney.Reason.promise.name
                    && claims[gift]?.contains { $0.paidPromise(with: gift) } == true
                if !isOwnPayment { dependents[money, default: []].append(dependent) }
            case let movement as MoneyRemoval.Movement: changedParts[movement.line, default: []].append(movement.part)
            case let donor as DonorID: donors.insert(donor)
            default: preconditionFailure("A removal of money has no subject of the type \(type(of: subject))")
            }
        }
    }
}

extension LineDecision {
    /// Returns whether the line itself has applied a gift to a promise. The line's other gifts, such as the excess over
    /// an invoice, pay a promise only if staff have attached them.
    fileprivate func paidPromise(with gift: OfflineGiftID) -> Bool {
        if parts.isEmpty { return target?.kind == .promise && self.gift == gift }
        return parts.contains { $0.action == .pay && $0.target == MoneyReference(gift) }
    }
}
