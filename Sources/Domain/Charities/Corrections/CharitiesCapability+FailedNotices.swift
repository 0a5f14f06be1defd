internal import DomainCore
package import DomainNotifications
package import KVStore

extension DocumentNumber {
    /// Tracks the notice of its cancellation. A donor can get several at once, and a buyer has no donor record.
    func tracking(in organization: OrganizationID) -> MailTracking {
        switch self {
        case .receipt(let number): MailTracking(organization, part: number.parts.value)
        // The complement keeps the two series apart.
        case .invoice(let number): MailTracking(organization, part: ~number)
        }
    }
}

extension CharitiesCapability {
    /// Lists a cancelled document for the post if its notice has not arrived.
    package static func mailFailed(_ status: MailStatus, reason: String?, in txn: Transaction) async throws {
        let (id, part) = (OrganizationID(status.tracking.owner), status.tracking.part)
        switch status.notice {
        case Notices.invoiceCancelled.rawValue: txn.list(.invoice(~part), of: id, as: .toPost)
        case Notices.receiptCancelled.rawValue:
            for number: ReceiptNumber in [.serial(part), .id(part)] {
                guard let receipt = try await txn.receipt(number, of: id) else { continue }
                var writer = try await RegisterWriter(of: id, in: txn)
                for number in receipt.recalledWith {
                    if let other = try await txn.receipt(number, of: id) { try await writer.markUnreached(other) }
                }
                return try await writer.markUnreached(receipt)
            }
        default: break
        }
    }
}
