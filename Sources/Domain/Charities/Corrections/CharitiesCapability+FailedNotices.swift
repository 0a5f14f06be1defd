import DomainCore
package import DomainNotifications
package import KVStore

extension DocumentNumber {
    /// Returns the key that tracks the email about this document's cancellation. The key is the document's rather than
    /// the donor's, because a donor can get several such emails at once, and a buyer has no donor record.
    func tracking(in organization: OrganizationID) -> MailTracking {
        switch self {
        case .receipt(let number): MailTracking(organization, part: number.parts.value)
        // The bitwise complement keeps invoice numbers apart from receipt numbers.
        case .invoice(let number): MailTracking(organization, part: ~number)
        }
    }
}

extension CharitiesCapability {
    /// Lists a cancelled document for the post if the email about its cancellation has failed.
    package static func mailFailed(_ status: MailStatus, reason: String?, in txn: Transaction) async throws {
        let id = OrganizationID(status.tracking.owner)
        let part = status.tracking.part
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
