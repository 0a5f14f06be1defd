import DomainAccounts
import DomainCalendar
import DomainCore
import DomainDonations
import DomainDonors
import DomainEvents
import DomainLedger
import DomainNotifications
import DomainPayments
import DomainTickets
import KVStore

/// Drafts one organization's receipts at a snapshot. The figures of gifts come from ``GiftReader``.
struct ReceiptDrafter {
    private let organization: OrganizationID
    private let snapshot: Snapshot
    private let identity: OrganizationIdentity?
    private let start: SeriesStart
    private let zone: NamedTimeZone
    let issuer: Letterhead
    let settings: ReceiptSettings?

    init(of organization: OrganizationID, _ snapshot: Snapshot) async throws {
        // One round trip fills the cache.
        let cached = snapshot.remembering()
        _ = try await cached.entries(at: Self.usualReads(for: [], of: organization))
        self.organization = organization
        self.snapshot = cached
        identity = try await cached.identity(of: organization)
        start = try await SeriesStart(cached)
        issuer = try await cached.letterhead(of: identity)
        var settings = try await cached.receiptSettings(of: organization)
        for field in ReceiptSettings.Field.allCases where field.isForInvoices { settings?.values[field] = nil }
        zone = NamedTimeZone(storedOrUTC: issuer.timeZone)
        // An expired exemption notice counts as missing, so that no gift is certified under it.
        if settings?.isExemptionExpired(on: zone.date(at: snapshot.timestamp.instant)) == true {
            settings?.values[.exemptionNotice] = nil
        }
        self.settings = settings
    }

    /// Returns the draft of a replacement with the organization's present details, settings and signature.
    func renewed(_ issued: Receipt, to recipient: ReceiptRecipient) -> Receipt {
        var draft = issued
        draft.issuer = issuer
        draft.recipient = recipient
        draft.settings = draft.kind == .statement ? nil : settings
        draft.applyProfile()
        return draft
    }

    static func usualReads(for donations: [Donation], of organization: OrganizationID) -> [DomainKey] {
        let issuer: [DomainKey] = [
            .organization(organization), OrganizationProfile.key(organization), ReceiptKeys.settings(of: organization),
            SeriesStart.key,
        ]
        return issuer + donations.flatMap { [IssuedReceipt.key(of: $0)] + $0.legs.map { EventKeys.event($0.event) } }
    }

    /// Returns the drafts for online donations. The payer can fetch these receipts, so they show only what the payer
    /// has typed, and nothing from the donor record.
    func drafts(of stored: [Stored<Donation>]) async throws -> [Receipt] {
        let donations = stored.map(\.record)
        let found = try await reader(of: donations.flatMap { $0.legs.map(\.event) }).gifts(of: stored)
        let gifts = Dictionary(found.map { ($0.id, $0) }) { first, _ in first }
        let undeclared = try await withRevokedDeclaration(among: found)
        return zip(donations, try await snapshot.receipts(of: donations)).compactMap { donation, names in
            let shares = zip(donation.legs, names.shares).compactMap { leg, share in
                gifts[leg.transfer.rawValue].map { (gift: $0, names: share) }
            }
            guard let first = shares.first else { return nil }
            let lines = shares.map { ReceiptLine($0.gift, cause: $0.names.cause) }
            let paidAt = first.gift.createdAt
            let recipient = ReceiptRecipient(of: first.gift.taxFacts(payerName: names.donor))
            var draft = draft(.donation, donation.id.rawValue, to: recipient, lines, isOld: start.follows(paidAt))
            for index in lines.indices where undeclared.contains(lines[index].gift) {
                draft.lines[index].isGiftAided = false
            }
            draft.issuer.name = identity?.profile.legalName ?? first.names.organization ?? issuer.name
            draft.paidAt = paidAt
            draft.payer = donation.donor
            draft.dedication = donation.options.tribute
            draft.isChargedBack = shares.flatMap(\.gift.returns).contains { $0.kind == .chargeback }
            if let charge = first.gift.charge, charge != donation.total {
                draft.charge = charge.amount
            }
            return draft
        }
    }

    /// Returns the ids of the gifts whose Gift Aid declaration is revoked. Each payment of a recurring gift repeats the
    /// declaration of the first payment, even after the donor has cancelled it.
    private func withRevokedDeclaration(among gifts: [ReceivedGift]) async throws -> Set<UInt64> {
        var revoked: Set<UInt64> = []
        for gift in gifts where gift.declaration != nil {
            guard let series = gift.recurringGift else { continue }
            let key = GiftAidKeys.declaration(GiftAidDeclarationID(series.rawValue), of: organization)
            let declaration = try await snapshot.record(GiftAidDeclaration.self, at: key)?.record
            if declaration?.isRevoked(on: gift.date) == true { revoked.insert(gift.id) }
        }
        return revoked
    }

    /// Returns what the register should say about each offline gift, in the same order. A void gift's receipt is to be
    /// cancelled.
    func targets(of gifts: [OfflineGift]) async throws -> [RegisterTarget] {
        let received = try await reader(of: gifts.map(\.event)).gifts(of: gifts)
        let donors = try await snapshot.donors(of: gifts.map { .offline($0) }, in: organization)
        var declared: Set<UInt64> = []
        // Skip imported gifts. An import would read the declarations of each of its donors, for receipts that are
        // seldom opened.
        for case let (gift, donor?) in zip(received, donors)
        where settings?.country?.hasGiftAid == true && gift.offline?.importID == nil {
            declared.formUnion(try await snapshot.giftAided(among: [gift], from: donor, to: organization))
        }
        return gifts.indices.map { index in
            let gift = gifts[index]
            let line = ReceiptLine(received[index])
            let recipient = ReceiptRecipient(of: received[index].taxFacts(donor: donors[index]))
            let isOld = start.follows(gift.recordedAt)
            var draft = draft(.offlineGift, line.gift, to: recipient, [line], isOld: isOld)
            draft.donor = gift.contact
            draft.lines[0].isGiftAided = declared.contains(line.gift)
            draft.mayBeCertifiedElsewhere = gift.mayBeCertifiedElsewhere
            if donors[index]?.id != gift.contact { draft.addressee = donors[index]?.id }
            draft.applyProfile()
            var target = RegisterTarget(draft)
            target.isWithdrawn = gift.isVoid
            target.donor = donors[index]
            if gift.isVoid, gift.importID != nil { target.issuesFirst = false }
            return target
        }
    }

    /// Returns what the register should say about a sale with a price.
    func target(of sale: Sale, _ event: Event) async throws -> RegisterTarget {
        let reservation = sale.reservation
        let withdrawal = RegisterTarget(
            withdrawing: ReceiptKeys.latest(ofGift: reservation.receiptID, of: organization)
        )
        guard sale.hasReceipt, let method = sale.method else { return withdrawal }
        var paidAt = reservation.charged
        if paidAt == nil, let transfer = reservation.sale {
            paidAt = try await snapshot.transfer(transfer, in: nil)?.version.instant
        }
        let parts = sale.parts(in: zone)
        guard let date = paidAt.map(zone.date(at:)) ?? parts.last?.date else { return withdrawal }
        let facts = sale.taxFacts(
            buyer: try await snapshot.buyerName(of: reservation),
            typeNames: try await snapshot.ticketTypes(sale.valuedPlaces.map(\.type), of: event.id)
                .map(\.details.name),
            paidOn: date
        )
        var line = ReceiptLine(
            gift: reservation.receiptID,
            event: event.id,
            cause: event.details.name,
            method: method,
            money: sale.paid,
            returned: sale.returned.amount,
            facts: facts
        )
        if parts.count > 1 {
            line.installments = parts.map { .init(date: $0.date, amount: $0.amount, method: $0.method) }
        }
        var draft = draft(.tickets, reservation.id.rawValue, to: ReceiptRecipient(of: facts), [line], isOld: false)
        draft.isChargedBack = sale.returns.chargedBack > 0
        draft.paidAt = paidAt
        draft.payer = reservation.isKeptByStaff ? nil : reservation.holder
        if reservation.charge != reservation.total { draft.charge = reservation.charge.amount }
        var target = RegisterTarget(draft)
        // No document certifies money that is to be returned.
        if sale.keepsMoney, reservation.isDueBack(at: event) || sale.dueBack(at: event).amount > 0 {
            target.isWithdrawn = true
            target.issuesFirst = false
        }
        return target
    }

    private func reader(of ids: [EventID]) async throws -> GiftReader {
        let events = try await snapshot.events(Set(ids).sorted()).compactMap(\.self)
        return try await GiftReader(of: organization, among: events, in: snapshot, details: [.payment, .returns])
    }

    /// - Parameter isOld: Whether the gift is from before ``SeriesStart``. Its receipt then has the gift's id as its
    ///   number and no settings, so it certifies nothing.
    private func draft(
        _ kind: Receipt.Kind,
        _ subject: UInt64,
        to recipient: ReceiptRecipient,
        _ lines: [ReceiptLine],
        isOld: Bool
    ) -> Receipt {
        var draft = Receipt(kind, subject, of: organization, from: issuer, to: recipient, lines: lines)
        if isOld { draft.number = .id(subject) } else { draft.settings = settings }
        draft.applyProfile()
        return draft
    }
}

extension ReceiptLine {
    /// Makes the line of a gift. A void gift keeps its amount, because its receipt is cancelled as a whole.
    init(_ gift: ReceivedGift, cause: String? = nil) {
        self.init(
            gift: gift.id,
            event: gift.event,
            cause: cause ?? gift.cause,
            method: gift.exactMethod,
            money: gift.money,
            returned: gift.isVoid ? gift.refunded : gift.returnedToDonor,
            facts: gift.taxFacts(payerName: nil)
        )
    }

    fileprivate init(
        gift: UInt64,
        event: EventID,
        cause: String,
        method: String,
        money: Money,
        returned: Int64,
        facts: TaxFacts
    ) {
        self.init(
            gift: gift,
            event: event,
            cause: cause,
            date: facts.paidOn,
            method: method,
            money: money,
            returned: returned,
            benefit: facts.terms.benefit,
            valueReceived: facts.terms.valueReceived,
            isPlainSale: !facts.terms.isDeductible,
            isGiftAided: facts.declaration != nil
        )
    }
}
