package import DomainCore
internal import DomainEvents
package import DomainNotifications
package import KVStore

/// Mails the receipt of an offline gift to its contact.
struct OfflineReceiptJob: Job {
    static let kind = JobKind(187, "offline-gift-receipt")
    let gift: OfflineGiftID
    let organization: OrganizationID
    var subject: UInt64 { gift.rawValue }
    var unknownFields = UnknownFields()

    init(_ gift: OfflineGift) {
        self.gift = gift.id
        organization = gift.organization
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        gift = try reader.id(1)
        organization = try reader.id(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, gift)
        writer.id(2, organization)
    }

    static func handler(_ notifier: Notifier) -> JobHandler {
        .commit(Self.self) { job, run in
            guard let receipt = try await run.snapshot.offlineReceipt(job.gift, of: job.organization),
                let donor = try await run.snapshot.donors(of: [.offline(receipt.gift)], in: job.organization)[0],
                let address = donor.details.email
            else { return { _ in } }
            let facts = [
                NoticeArgument("amount", .money(receipt.gift.money)),
                NoticeArgument("cause", .text(receipt.event.details.name)),
                NoticeArgument("date", .text(receipt.gift.date.description)),
                NoticeArgument("sender", .text(try await run.snapshot.senderName(of: job.organization))),
                NoticeArgument("organization", .text(job.organization.description)),
            ]
            let mail = AddressMail(
                to: address,
                notice: Notices.offlineGiftReceipt,
                subject: NoticeSubject("offline-gift", job.gift.rawValue),
                facts: facts,
                language: try await run.snapshot.language(ofUser: receipt.event.owner),
                isOptional: false,
                cause: .reserved,
                tracking: donor.mailTracking
            )
            return try await notifier.notify([mail], run.group)
        }
    }
}

extension Snapshot {
    /// Returns nil for a gift whose import was undone.
    package func offlineGifts(
        withIDs ids: [OfflineGiftID],
        of organization: OrganizationID
    ) async throws -> [OfflineGift?] {
        try await optionalRecords(at: ids.map { DonorKeys.gift($0, of: organization) })
    }

    /// Contacts have no language of their own, so their mails use that of an organizer.
    package func language(ofUser user: UserID) async throws -> Language {
        try await noticePreferences(of: user)?.language
            ?? .english
    }
}
