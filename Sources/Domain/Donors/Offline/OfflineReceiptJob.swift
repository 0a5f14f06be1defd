import DomainAccounts
package import DomainCore
import DomainEvents
import DomainNotifications
package import KVStore

/// Emails the receipt of an offline gift to its donor or to another user. The job does nothing if the gift, its donor
/// or the email address no longer exists. The queued email is dropped if the gift is void when it is sent.
struct OfflineReceiptJob: Job {
    static let kind = JobKind(187, "offline-gift-receipt")
    let gift: OfflineGiftID
    let organization: OrganizationID
    /// The user who gets the email instead of the contact.
    let recipient: UserID?
    var subject: UInt64 { gift.rawValue }
    var unknownFields = UnknownFields()

    init(_ gift: OfflineGift, for recipient: UserID?) {
        self.gift = gift.id
        organization = gift.organization
        self.recipient = recipient
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        gift = try reader.id(1)
        organization = try reader.id(2)
        recipient = try reader.id(ifPresent: 3)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, gift)
        writer.id(2, organization)
        writer.id(3, recipient)
    }

    static func handler(_ notifier: Notifier) -> JobHandler {
        .commit(Self.self) { job, run in
            guard let receipt = try await run.snapshot.offlineReceipt(job.gift, of: job.organization),
                let donor = try await run.snapshot.donors(of: [.offline(receipt.gift)], in: job.organization)[0],
                let address = try await job.address(for: donor, in: run.snapshot)
            else { return { _ in } }
            var facts = [
                NoticeArgument("amount", .money(receipt.gift.money)),
                NoticeArgument("cause", .text(receipt.event.details.name)),
                NoticeArgument("date", .text(receipt.gift.date.description)),
                NoticeArgument("sender", .text(try await run.snapshot.senderName(of: job.organization))),
                NoticeArgument("organization", .text(job.organization.description)),
            ]
            if let user = job.recipient { facts.append(NoticeArgument("proxy", .text(user.description))) }
            let mail = AddressMail(
                to: address,
                addressee: job.recipient.map { .user($0) } ?? donor.addressee,
                notice: Notices.offlineGiftReceipt,
                subject: NoticeSubject("offline-gift", job.gift.rawValue),
                facts: facts,
                language: try await run.snapshot.language(of: donor, in: job.organization),
                isOptional: false,
                cause: .reserved,
                tracking: job.recipient == nil ? donor.mailTracking : nil
            )
            return try await notifier.notify([mail], run.group)
        }
    }

    private func address(for donor: Donor, in snapshot: Snapshot) async throws -> String? {
        guard let recipient else { return donor.details.email }
        return try await snapshot.disclose([NamedUser.acting(recipient)])[0].email
    }
}

extension Snapshot {
    /// Returns nil for an unknown id, such as that of a gift whose import was undone.
    package func offlineGifts(
        withIDs ids: [OfflineGiftID],
        of organization: OrganizationID
    ) async throws -> [OfflineGift?] {
        try await optionalRecords(at: ids.map { DonorKeys.gift($0, of: organization) })
    }
}
