import DomainAccounts
import DomainCore
import DomainDonations
import DomainEvents
import DomainLedger
package import DomainNotifications
import DomainPayments
import DomainTickets
package import KVStore

/// Prefetches the receipts for a batch of emails in four round trips: payments, causes, organizations and documents.
extension CharitiesCapability: MailPrefetcher {
    package static func prefetch(for mails: [PendingMail], _ snapshot: Snapshot) async throws {
        let keys = mails.filter { $0.notice.name == "donation-receipt" }.map {
            DonationKeys.donation(DonationID($0.subject.id), of: $0.user)
        }
        snapshot.expect(keys)
        let sales = try await TicketMail.purchases(in: mails, snapshot).filter(\.isPricedSale)
        let found: [Donation?] = try await snapshot.optionalRecords(at: keys)
        // Each share of a gift and each sale has a line on a receipt. An anonymous gift's receipt is not in the
        // register.
        var lines: [(event: EventID, registered: UInt64?)] = sales.map { ($0.event, $0.receiptID) }
        for sale in sales {
            if let transfer = sale.sale { snapshot.expect([LedgerKeys.transfer(transfer)]) }
            if let payment = sale.payment { snapshot.expect([Payment.key(payment, of: sale.holder)]) }
        }
        for case let donation? in found {
            snapshot.expect([IssuedReceipt.key(of: donation)])
            if let payment = donation.payment { snapshot.expect([Payment.key(payment, of: donation.donor)]) }
            lines += donation.legs.map { ($0.event, donation.isAnonymous ? nil : $0.transfer.rawValue) }
        }
        var latest: [(key: DomainKey, organization: OrganizationID)] = []
        var issuers: [DomainKey] = []
        for case (let line, let event?) in zip(lines, try await snapshot.events(lines.map(\.event))) {
            let organization = event.organizationID
            issuers += ReceiptDrafter.usualReads(for: [], of: organization)
            guard let gift = line.registered else { continue }
            issuers.append(ReceiptKeys.series(of: organization))
            latest.append((ReceiptKeys.latest(ofGift: gift, of: organization), organization))
        }
        _ = try await snapshot.entries(at: issuers + latest.map(\.key))
        let references: [ReceiptReference?] = try await snapshot.optionalRecords(at: latest.map(\.key))
        let documents = zip(references, latest).compactMap { reference, place in
            reference.map { ReceiptKeys.receipt($0.number, of: place.organization) }
        }
        _ = try await snapshot.entries(at: documents)
    }
}
