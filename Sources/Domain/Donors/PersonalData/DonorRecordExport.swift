import DomainCore
import DomainDonations
import DomainNotifications
import DomainRecurringGifts
import KVStore

/// Writes the export of a donor's records: for each its details, its gifts, and the documents that name the donor.
struct DonorRecordExport {
    private static let giftsPerRead = 200

    private let reader: DonorReader
    private let gifts: GiftReader
    private var shares: [DonorID: [DonorShare]] = [:]

    init(_ donor: Donor, _ reader: DonorReader, receipts: (any GiftReceiptProvider.Type)?) async throws {
        self.reader = reader
        gifts = try await GiftReader(
            of: reader.organization,
            in: reader.snapshot.remembering(),
            details: [.payment, .returns, .receipt],
            receipts: receipts
        )
        var all: [DonorShare] = []
        try await reader.visitShares(from: [donor]) { all.append($1) }
        for (share, id) in zip(all, try await reader.recordIDs(of: all)) { shares[id, default: []].append(share) }
    }

    func rows(of ids: [DonorID]) async throws -> [ExportValue] {
        var rows: [ExportValue] = []
        for record in ids.compactMap({ reader.records[$0] }) { rows.append(try await row(of: record)) }
        return rows
    }

    /// Like ``rows(of:)``, for a reader from whom some gifts are withheld.
    ///
    /// An export omits each row that has a withheld id. A divided gift's own ids are withheld because of another
    /// organization's share, so these rows lack them. A row with a withheld share still has the id of its transfer.
    func rows(of ids: [DonorID], beside withheld: WithheldData) async throws -> [ExportValue] {
        let donations = shares.values.joined().map(\.donation)
        let gifts = donations.map(\.id.rawValue) + donations.compactMap(\.recurringGift?.rawValue)
        let omitted = withheld.records.intersection(gifts)
        return try await rows(of: ids).map { omitted.isEmpty ? $0 : $0.omitting(omitted) }
    }

    private func row(of record: DonorRecord) async throws -> ExportValue {
        let online = shares[record.id] ?? []
        let all =
            try await online.map { DonorGift.online($0.stored, $0.leg) }
            + reader.offlineGifts(from: record.id).map(DonorGift.offline)
        var received: [ReceivedGift] = []
        for start in stride(from: 0, to: all.count, by: Self.giftsPerRead) {
            received += try await gifts.completed(all[start...].prefix(Self.giftsPerRead).map(gifts.row))
        }
        received.sort { ($0.date, $0.id) > ($1.date, $1.id) }
        // The postal address and the recurring gift of a moved gift are those of its payer, who may be somebody else.
        let paid = zip(online, try await reader.payers(of: online)).filter { reader.records[$1]?.root == record.root }
        let stated = Set(paid.filter { $0.0.erasedDonor == nil }.map(\.0.leg.transfer.rawValue))
        let series = try await reader.recurringGifts(paying: paid.map { (share: $0, payer: $1) })
        var members = record.exportedDetails
        members.append(("gifts", .list(received.map { Self.row(of: $0, isOwn: stated.contains($0.id)) })))
        members.append(("recurringGifts", .list(series.map { Self.row(of: $0, share: $1) })))
        members += try await gifts.receipts?.exportedDocuments(of: record, gifts: received, in: gifts.snapshot) ?? []
        return .object(members)
    }

    private static func row(of gift: ReceivedGift, isOwn: Bool) -> ExportValue {
        let returns = gift.returns.map { found -> ExportValue in
            [
                "kind": .text(found.kind.rawValue), "date": .text(found.date.description),
                "amount": .integer(found.amount),
            ]
        }
        let details = isOwn ? gift.online?.options.taxDetails?.exported : nil
        return [
            "id": .text(String(gift.id)), "source": .text(gift.source.name), "date": .text(gift.date.description),
            "eventId": .init(gift.event), "cause": .text(gift.cause), "money": .init(gift.money),
            "net": .init(gift.net), "fee": .init(gift.fee), "method": .text(gift.exactMethod),
            "reference": .init(gift.reference), "message": .init(gift.message), "inHonorOf": .init(gift.tribute),
            "benefit": .init(gift.terms.benefit), "valueReceived": .integer(gift.terms.valueReceived),
            "taxReceipt": details ?? .null, "receiptNumber": .init(gift.receiptNumber),
            "gatewayId": .init(gift.gatewayID), "recurringDonationId": .init(gift.recurringGift),
            "returns": .list(returns), "voidedAt": .init(gift.offline?.voidedAt),
        ]
    }

    /// A recurring gift that now goes only to other organizations counts as ended.
    private static func row(of series: RecurringGift, share: Money) -> ExportValue {
        [
            "id": .init(series.id), "money": .init(share), "interval": .text(series.interval.name),
            "status": .text((share.amount > 0 ? series.status : .ended).name), "createdAt": .init(series.made),
        ]
    }
}

extension ExportValue {
    /// Returns the value with null in place of each text that mentions one of some ids.
    fileprivate func omitting(_ ids: Set<UInt64>) -> ExportValue {
        switch self {
        case .list(let values): .list(values.map { $0.omitting(ids) })
        case .object(let members): .object(members.map { ($0.name, $0.value.omitting(ids)) })
        default: mentions(ids) ? .null : self
        }
    }
}

extension DonorRecord {
    var exportedDetails: [(name: String, value: ExportValue)] {
        [
            ("id", .init(id)), ("organizationId", .init(organization)), ("kind", .text(kind.rawValue)),
            ("name", .text(details.name)), ("firstName", .init(details.firstName)),
            ("lastName", .init(details.lastName)), ("company", .flag(details.isCompany)),
            ("email", .init(details.email)), ("address", .init(details.address)),
            ("language", .init(details.language?.rawValue)), ("allowContact", .flag(details.allowsContact)),
            ("consentAt", .init(consentAt)),
        ]
    }
}
