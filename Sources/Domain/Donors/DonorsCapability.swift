import DomainAccounts
package import DomainConfiguration
package import DomainCore
import DomainEvents
package import DomainNotifications
import DomainRecurringGifts
import DomainTickets
import KVStore

/// An organization's view of its donors and gifts, the gifts that it received outside the platform, and its messages.
///
/// - A ``DonorRecord`` is one source of gifts: an account, a guest, or a *contact* from a form or an import.
///   A ``Donor`` is the records of one person, merged. ``DonorDirectory`` corrects, merges and separates donors.
/// - An ``OfflineGift`` is money that the platform never held, such as a cheque. ``OfflineGifts`` records it.
/// - A ``ReceivedGift`` is an offline gift or one cause's share of an online donation. It is not stored:
///   ``GiftReader`` builds it from the ledger and the offline gifts. ``DonorLists`` lists gifts and donors.
/// - ``DonorData`` exports and erases a donor.
/// - An ``OrganizerMessage`` is an email to an organization's donors or ticket holders. ``OrganizerMessageJob`` queues
///   its emails, one page of recipients at a time.
///
/// An organization's donor records and offline gifts are in the organization's bucket, and ``DonorBook`` writes them. A
/// donation's own commit writes nothing here. Jobs do that afterwards, each in a ``Home`` (a range of buckets):
///
///     donation is paid ─▶ job in the donor's home ─▶ GiftsReceived in the organization's home
///                         (IndexedDonation)          (donor records, receipts)
///
/// Until those jobs have run, ``DonorReader`` derives the missing records from the donations.
///
/// Only an organization's managers and owners may see its donors, and an anonymous donation is never connected with a
/// donor. Dependent capabilities follow changes as a ``DonorBookObserver`` or a ``ReceivedGiftObserver``.
///
/// Offline gifts are not in the ledger, because money there could be paid out. They are not in an event's `raised`
/// either, because clients reconcile that total with the balance. No table lists online and offline gifts together,
/// because it would lag and cost writes. An organization's bucket cannot be split, so all its offline gifts are in one
/// partition.
package enum DonorsCapability: NotificationProvider, SettingsProvider {
    package static func register(in registry: inout ServiceRegistry) {
        let context = DonorContext(
            services: registry.services,
            organizers: registry[(any Organizers).self],
            secrets: registry[(any SecretMaker).self],
            settings: registry[ClusterSettings.self],
            notifications: registry[NotificationSettings.self],
            orders: registry[StaffOrders.self],
            capabilities: registry.capabilities
        )
        let messages = OrganizerMessages(context: context)
        let receipts = OfflineReceiptJob.handler(Notifier(settings: context.notifications))
        registry.add(DonorLists(context: context, receipts: registry.giftReceipts))
        let eraser = DonorEraser(context: context, recurring: registry[RecurringGifts.self])
        registry.add(DonorContacts(context: context, eraser: eraser))
        registry.add(DonorData(context: context, eraser: eraser, receipts: registry.giftReceipts))
        registry.add(
            DonorDirectory(
                context: context,
                recurring: registry[RecurringGifts.self],
                bounces: registry[Notifications.self].bounces
            ),
            jobHandlers: [GiftsReceived.handler(context, among: registry.capabilities), DonorRenamed.handler(context)]
        )
        registry.add(OfflineGifts(context: context), jobHandlers: [receipts])
        registry.add(messages, jobHandlers: [messages.handler])
    }

    package static var backfillScans: [BackfillScan] { DonorRecord.scans + [IndexedDonation.scan, OfflineSums.scan] }

    package static func verificationRules() -> [any VerificationRule] {
        [OfflineGiftRule(), OfflineSumRule(), DonorRecordRule()]
    }

    /// Verification checks that the subject of each idempotent request exists. These subjects can be deleted, and a
    /// request's record does not name their organization. So their rules accept any subject, and the key is only a
    /// placeholder.
    package static let requestSubjects = [
        RequestSubject.Kind.offlineGift, .changedOfflinePayment, .contact, .organizerMessage,
    ].map { RequestSubjectRule(deletable: $0) { DonorKeys.rows(.offlineGifts, of: $0) } }

    package static let settings: [any AnySetting] = [Setting.organizerMailsPerDay]

    package static let templates = [
        Notices.messageToDonors, Notices.messageToTicketHolders, Notices.offlineGiftReceipt,
    ]

    /// The kind of ``MailDocument`` for the receipt of an offline gift.
    package static let receiptDocument = "offline-gift-receipt"

    /// Completes an email when it is sent. Nil drops the email, as for a void gift or a stopped message.
    package static func mailContent(for mail: MailContext) async throws -> MailContent? {
        guard let organization = mail.text("organization").flatMap({ OrganizationID($0) }) else { return nil }
        var content = MailContent()
        content.organization = organization
        if mail.notice.rawValue == Notices.offlineGiftReceipt.rawValue {
            if try await mail.snapshot.isSuspended(organization) { return nil }
            let key = DonorKeys.gift(OfflineGiftID(mail.subject.id), of: organization)
            guard let gift = try await mail.snapshot.record(OfflineGift.self, at: key)?.record, !gift.isVoid else {
                return nil
            }
            content.arguments["date"] = mail.language.text(of: gift.date)
            if let event = try await mail.snapshot.event(gift.event), !event.isHidden,
                let thanks = event.details.thankYou
            {
                content.paragraphs = [thanks]
            }
            content.documents = [MailDocument(kind: receiptDocument, id: mail.subject.id)]
            return content
        }
        let key = DonorKeys.message(OrganizerMessageID(mail.subject.id), of: organization)
        guard let message = try await mail.snapshot.record(OrganizerMessage.self, at: key)?.record,
            message.status != .stopped, try await mail.snapshot.maySend(message)
        else { return nil }
        content.greeting = .omitted
        content.arguments["text"] = message.draft.text
        return content
    }
}

extension RequestSubject.Kind {
    static let offlineGift = RequestSubject.Kind(184)
    package static let changedOfflinePayment = RequestSubject.Kind(185, isPreexisting: true)
    static let contact = RequestSubject.Kind(186)
    static let organizerMessage = RequestSubject.Kind(189)
}

extension ActivityAction {
    static let offlineGiftRecorded = ActivityAction("offline-gift-recorded", "recorded an offline gift")
    static let contactDeleted = ActivityAction("contact-deleted", "deleted a contact")
    static let messageSent = ActivityAction("message-sent", "sent a message")
}
