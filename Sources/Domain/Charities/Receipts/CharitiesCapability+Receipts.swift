package import DomainCore
import DomainDonations
package import DomainDonors
package import DomainNotifications
package import KVStore

/// Runs in a job after online gifts that are not anonymous were paid, refunded or disputed. It issues or replaces their
/// receipts, cancels the statements that have become wrong, and stores new Gift Aid declarations.
extension CharitiesCapability: ReceivedGiftObserver {
    package static func usualReads(for changes: [ReceivedGiftChange], by organization: OrganizationID) -> [DomainKey] {
        let donations = changes.map(\.donation.record)
        let gifts = donations.flatMap(\.legs).map { ReceiptKeys.latest(ofGift: $0.transfer.rawValue, of: organization) }
        return ReceiptDrafter.usualReads(for: donations, of: organization) + gifts
            + [ReceiptKeys.series(of: organization)]
    }

    package static func giftsReceived(
        _ changes: [ReceivedGiftChange],
        by organization: OrganizationID,
        _ snapshot: Snapshot,
        _ group: JobGroup,
        _ notifier: Notifier
    ) async throws -> JobChanges {
        let drafts = try await ReceiptDrafter(of: organization, snapshot).drafts(of: changes.map(\.donation))
        let own = Set(drafts.flatMap { $0.lines.map(\.gift) })
        let returned = changes.filter { !$0.isSettlement }.flatMap { change in
            change.donation.record.legs.filter { own.contains($0.transfer.rawValue) }
                .map { DonorGift.online(change.donation, $0) }
        }
        let refunded = try await snapshot.donors(of: returned, in: organization).compactMap { $0?.id }
        let targets = try await drafts.map { RegisterTarget($0) } + snapshot.wrongStatements(of: refunded, organization)
        let update = try await RegisterUpdate(targets, of: organization, snapshot)
        let declare = try await GiftAidDeclaration.store(from: changes, to: organization, group.database)
        return { txn in
            try await declare(txn)
            _ = try await update.apply(in: txn)
        }
    }
}

extension CharitiesCapability: GiftReceiptProvider {
    /// Returns the number of each gift's latest receipt, or nil if it has none. A gift from before ``SeriesStart`` that
    /// is not in the register has its own id as the number.
    package static func receiptNumbers(
        of gifts: [ReceivedGift],
        of organization: OrganizationID,
        in snapshot: Snapshot
    ) async throws -> [String?] {
        let keys = gifts.map { ReceiptKeys.latest(ofGift: $0.id, of: organization) }
        let found: [ReceiptReference?] = try await snapshot.neighboringRecords(at: keys)
        guard found.contains(where: { $0 == nil }) else { return found.map { $0?.number.description } }
        let start = try await SeriesStart(snapshot.remembering())
        return zip(gifts, found).map { gift, found in
            found?.number.description ?? (start.follows(gift.createdAt) ? "\(gift.donation?.rawValue ?? gift.id)" : nil)
        }
    }

    package static func gifts(
        withReceiptNumber typed: String,
        of organization: OrganizationID,
        in snapshot: Snapshot
    ) async throws -> [UInt64] {
        guard let number = ReceiptNumber(typed), let receipt = try await snapshot.receipt(number, of: organization),
            receipt.kind == .donation || receipt.kind == .offlineGift
        else { return [] }
        return receipt.lines.map(\.gift)
    }
}
