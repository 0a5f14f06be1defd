import DomainCore
import DomainDonors
import DomainTickets
import KVStore

extension Receipt {
    /// Whether the document is of a kind that earlier releases could leave valid although it was wrong.
    var mayBeOutdated: Bool {
        kind == .offlineGift || kind == .tickets && (lines[0].isOffline || lines[0].returned > 0)
    }
}

extension Snapshot {
    /// Returns what the register should say in place of the receipt of an offline gift or a sale.
    func target(for receipt: Receipt) async throws -> RegisterTarget? {
        let id = receipt.organization
        if receipt.kind == .tickets {
            guard let sale = try await findReservation(ReservationID(receipt.subject)) else { return nil }
            return try await registerTargets(for: [sale]).first?.1.first
        }
        guard let gift = try await offlineGifts(withIDs: [OfflineGiftID(receipt.subject)], of: id)[0] else {
            return nil
        }
        return try await ReceiptDrafter(of: id, self).targets(of: [gift]).first
    }
}
