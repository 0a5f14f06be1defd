import DomainAccounts
package import DomainCore
import DomainEvents
import DomainLedger
import DomainNotifications
import DomainPayments
package import KVStore

extension DonationsCapability: PersonalDataProvider {
    package static let personalData: [PersonalDataPart] = [
        .export("donations") { context in
            let page: Page<Stored<Donation>> =
                try await context.snapshot.records(under: DonationKeys.history(of: context.user), context.page)
            return (page.items.map(row), page.next)
        },
        .export("receipts", under: IssuedReceipt.keys(of:)) { (receipt: IssuedReceipt) in
            [
                "donationId": .init(receipt.donation), "donor": .init(receipt.donor),
                "shares": .list(receipt.shares.map { ["event": .text($0.cause), "issuer": .init($0.organization)] }),
            ]
        },
        .exportPersonalEvents("matchingPledges") { event, snapshot in
            let pledges = try await snapshot.record(CausePledges.self, at: PledgeKeys.pledges(of: event))
            return (pledges?.record.all ?? []).map {
                ["id": .init($0.id), "eventId": .init(event), "sponsor": .text($0.sponsor), "limit": .init($0.limit)]
            }
        },
        .eachPersonalEvent("sponsor-names") { event, context in
            let key = PledgeKeys.pledges(of: event)
            guard let stored = try await context.snapshot.record(CausePledges.self, at: key) else { return }
            var pledges = stored.record
            for index in pledges.all.indices { pledges.all[index].sponsor = "[deleted]" }
            if pledges != stored.record { context.replace(key, version: stored.version, with: pledges) }
        },
        .concealed(anonymousRecords),
        .step("receipts", issueMissingReceipts),
        .each("donation-messages", under: DonationKeys.history(of:), eraseMessage),
        .step("donation-webhooks") { context in
            let user = context.user
            let snapshot = context.snapshot
            let withheld = context.withheld
            return try await context.rewriteWebhookBodies(of: .donationReceived) { bytes in
                guard let body = DonationWebhookBody(bytes), body.donor ?? user == user,
                    !withheld.contains(body.transfer),
                    try await snapshot.transfer(body.transfer)?.record.payer == user
                else { return nil }
                return body.withoutMessage
            }
        },
    ]

    private static func row(_ stored: Stored<Donation>) -> ExportValue {
        let donation = stored.record
        let allocations = donation.legs.map { leg -> ExportValue in
            [
                "eventId": .init(leg.event), "transactionId": .init(leg.transfer), "amount": .integer(leg.amount),
                "refunded": .integer(leg.refunded),
            ]
        }
        return [
            "id": .init(donation.id), "status": .text(donation.status.name), "total": .init(donation.total),
            "allocations": .list(allocations), "anonymous": .init(donation.isAnonymous),
            "message": .init(donation.message), "paymentId": .init(donation.payment),
            "recurringDonationId": .init(donation.recurringGift), "options": donation.options.exported,
            "createdAt": .init(donation.made ?? stored.version.instant),
        ]
    }

    /// Returns the ids of a user's anonymous donations, and of their payments, refunds and recurring donations.
    @Sendable private static func anonymousRecords(_ user: UserID, _ snapshot: Snapshot) async throws -> Set<UInt64> {
        var ids: Set<UInt64> = []
        for try await stored in snapshot.all(Donation.self, under: DonationKeys.history(of: user)) {
            let donation = stored.record
            guard donation.isAnonymous else { continue }
            let related = [donation.id.rawValue, donation.payment?.rawValue, donation.recurringGift?.rawValue]
            ids.formUnion(related.compactMap(\.self))
        }
        for try await stored in snapshot.refunds(to: user) {
            let refund = stored.record
            if refund.purpose.kind == .donation, ids.contains(refund.purpose.id) { ids.insert(refund.id.rawValue) }
        }
        return ids
    }

    /// Issues the receipts of donations from earlier releases, and of those whose job has not run yet.
    @Sendable private static func issueMissingReceipts(_ context: inout ErasureContext) async throws -> [UInt8]? {
        guard let name = context.erasure.name else { return nil }
        // A receipt may name a hundred events, so a longer page could exceed the size of a transaction.
        let request = PageRequest(limit: 20, after: context.cursor)
        let page: Page<Stored<Donation>> =
            try await context.snapshot.records(under: DonationKeys.history(of: context.user), request)
        let settled = page.items.map(\.record).filter { $0.status == .succeeded }
        let found = try await context.snapshot.entries(at: settled.map(IssuedReceipt.key(of:)))
        let missing = zip(settled, found).filter { $1 == nil }.map(\.0)
        let names = try await ReceiptNames(of: missing, context.snapshot)
        for donation in missing {
            let receipt = names.receipt(of: donation, erasedName: name)
            context.change { try $0.insert(receipt, at: IssuedReceipt.key(of: donation)) }
        }
        return page.next
    }

    /// Removes a donation's names and its message, also from the histories of its events.
    @Sendable private static func eraseMessage(_ stored: Stored<Donation>, _ context: inout ErasureContext) async throws
    {
        var donation = stored.record
        if context.withheld.contains(donation) { return }
        guard donation.message != nil || donation.options != donation.options.erased else { return }
        donation.options = donation.options.erased
        for leg in donation.legs where donation.message != nil {
            guard let write = try await Ledger.erasingMessage(of: leg.transfer, in: leg.home, context.snapshot) else {
                continue
            }
            context.change(write)
        }
        let events = try await context.snapshot.requiredEvents(donation.legs.map(\.event))
        // The deliveries to an organization's webhooks are in its home.
        context.homes.formUnion(events.map { Home(of: $0.organizationID) })

        donation.message = nil
        donation.made = donation.made ?? stored.version.instant
        context.replace(DonationKeys.donation(donation.id, of: donation.donor), version: stored.version, with: donation)
    }
}

extension Transaction {
    /// Hides what a donor typed with a settled donation from the organization that has received one of its shares. Once
    /// that holds for all shares, the texts are deleted. The donor keeps the donation and its receipt.
    ///
    /// - Parameter record: See ``Donation/Leg/erasedDonor``.
    /// - Returns: Whether the texts are deleted.
    package func eraseDonor(
        _ record: UInt64,
        fromShare transfer: TransferID,
        of known: Donation,
        _ snapshot: Snapshot
    ) async throws -> Bool {
        let key = DonationKeys.donation(known.id, of: known.donor)
        guard let stored = try await self.record(Donation.self, at: key),
            let index = stored.record.legs.firstIndex(where: { $0.transfer == transfer })
        else { return false }
        var donation = stored.record
        // A transaction reads its own write with the highest version, but that write has already set the time.
        if donation.made == nil { donation.made = stored.version.instant }
        donation.legs[index].erasedDonor = record
        if donation.message != nil {
            try await Ledger.erasingMessage(of: transfer, in: donation.legs[index].home, self)?(self)
        }
        let isLast = donation.legs.allSatisfy { $0.erasedDonor != nil }
        if isLast {
            // A donation from an earlier release has no stored receipt, which would lose the guest's name.
            if try await get(IssuedReceipt.key(of: donation).bytes) == nil {
                let receipt = try await ReceiptNames(of: [donation], snapshot).receipt(of: donation)
                put(receipt, at: IssuedReceipt.key(of: donation))
            }
            donation.message = nil
            donation.options = donation.options.erased
            donation.guest = donation.guest?.withoutName
        }
        put(donation, at: key)
        return isLast
    }
}

extension WithheldData {
    /// Also holds for a donation that a withheld recurring gift has made since.
    package func contains(_ donation: Donation) -> Bool { contains(donation.id) || contains(donation.recurringGift) }
}

extension GuestMark {
    /// The mark after an organization has erased the guest's name. The guest's links still open the record.
    package var withoutName: GuestMark {
        GuestMark(visit: visit, name: User.guestName, language: language, isConfirmed: isConfirmed)
    }
}

/// The stored body of a `donation.received` request that has a message.
///
/// A quote inside a JSON string is escaped, so a message cannot imitate the member names that are searched for.
private struct DonationWebhookBody {
    let transfer: TransferID
    /// Nil for an anonymous donation.
    let donor: UserID?
    let withoutMessage: [UInt8]

    init?(_ bytes: [UInt8]) {
        func id<ID: Identifier>(_ name: String) -> ID? {
            Self.member(name, in: bytes).flatMap { ID(String(decoding: bytes[$0.value], as: UTF8.self)) }
        }
        guard let message = Self.member("message", in: bytes)?.all, let transfer: TransferID = id("id") else {
            return nil
        }
        self.transfer = transfer
        donor = id("userId")
        // It is never the first member, so a comma precedes it.
        withoutMessage = Array(bytes[..<(message.lowerBound - 1)] + bytes[message.upperBound...])
    }

    /// Locates the first member with this name whose value is a string.
    private static func member(_ name: String, in bytes: [UInt8]) -> (all: Range<Int>, value: Range<Int>)? {
        guard let start = bytes.firstRange(of: Array("\"\(name)\":\"".utf8)) else { return nil }
        var end = start.upperBound
        while end < bytes.count, bytes[end] != UInt8(ascii: "\"") { end += bytes[end] == UInt8(ascii: "\\") ? 2 : 1 }
        return end < bytes.count ? (start.lowerBound..<end + 1, start.upperBound..<end) : nil
    }
}
