import DomainAccounts
import DomainCore
import DomainDonations
import DomainEvents
import DomainNotifications
import KVStore

/// Notifies the donor about a recurring gift. Receipts for its donations are sent separately.
struct RecurringGiftNotification: Job {
    static let kind = JobKind(52, "recurring-gift-news")

    enum Content: UInt64, Hashable {
        /// A payment failed and will be retried.
        case failed = 1
        /// Repeated payment failures have paused the recurring gift.
        case paused = 2
        /// Its shares have ended or their events have closed, so it is paused.
        case eventClosed = 3
        /// A yearly donation is due in a week.
        case upcoming = 4
        /// The bank does not allow the card to be charged again.
        case cardUnusable = 5
        /// One of its donations is disputed.
        case disputed = 6
        /// An organization has ended its shares.
        case endedByOrganization = 7
        /// Changes since a backup may be lost, so the next donation is postponed.
        case dataLost = 8
        /// Some shares are skipped. See ``Installment``.
        case sharesSkipped = 9
        case amountChanged = 10
        case endedByDonor = 11
        case loweredByOrganization = 12
        case pausedByOrganization = 13
        case resumedByOrganization = 14

        var isSinceLevel9: Bool { rawValue > Self.dataLost.rawValue }
    }

    let gift: RecurringGiftID
    let donor: UserID
    let content: Content
    /// The time mentioned in the notification.
    let time: Instant
    /// The recurring gift's revision when this job was scheduled.
    let giftRevision: UInt64
    /// The organization that has changed its shares, if any.
    var organization: OrganizationID?
    /// The member of ``organization`` whose quota the email counts against, if they can cause it repeatedly.
    var actor: UserID?
    /// The only shares that the notification is about, if the donor could not change the others. Otherwise empty.
    var shares: [Gift.Allocation] = []
    /// The address that gets the email even if ``organization`` erases its record of the donor first.
    var address: String?
    var subject: UInt64 { gift.rawValue }
    var revision: UInt64 {
        content.isSinceLevel9 ? content.rawValue << 56 | giftRevision : giftRevision << 3 | content.rawValue % 8
    }
    var unknownFields = UnknownFields()

    init(_ gift: RecurringGift, _ content: Content, _ time: Instant) {
        self.gift = gift.id
        donor = gift.gift.donor
        self.content = content
        self.time = time
        giftRevision = gift.revision
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        gift = try reader.id(1)
        donor = try reader.id(2)
        content = try reader.choice(3)
        time = try reader.instant(4)
        giftRevision = try reader.number(5)
        organization = try reader.id(ifPresent: 6)
        actor = try reader.id(ifPresent: 7)
        shares = try reader.records(8, as: RecurringGift.Share.self).map(\.allocation)
        address = try reader.text(ifPresent: 9)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, gift)
        writer.id(2, donor)
        writer.choice(3, content)
        writer.instant(4, time)
        writer.number(5, giftRevision)
        writer.id(6, organization)
        writer.id(7, actor)
        writer.records(8, shares.map { RecurringGift.Share($0) })
        writer.text(9, address)
    }

    /// Returns the template and its variant.
    fileprivate func template(for installment: Installment) -> (notice: Notice, variant: String?) {
        switch content {
        case .failed: (Notices.recurringGiftFailed, nil)
        case .paused: (Notices.recurringGiftPaused, nil)
        case .eventClosed: (Notices.recurringGiftStopped, installment.isTooSmall ? "too-small" : nil)
        case .upcoming: (Notices.recurringGiftUpcoming, nil)
        case .cardUnusable: (Notices.recurringGiftNeedsCard, nil)
        case .disputed: (Notices.recurringGiftDisputed, nil)
        case .endedByOrganization: (Notices.recurringGiftEnded, nil)
        case .endedByDonor: (Notices.recurringGiftEnded, "donor")
        case .dataLost: (Notices.recurringGiftRestored, nil)
        case .sharesSkipped where installment.isTooSmall: (Notices.recurringGiftReduced, "too-small")
        case .sharesSkipped: (Notices.recurringGiftReduced, installment.gift == nil ? "waiting" : nil)
        case .amountChanged: (Notices.recurringGiftChanged, nil)
        case .loweredByOrganization: (Notices.recurringGiftChanged, "lowered")
        case .pausedByOrganization: (Notices.recurringGiftChanged, "paused")
        case .resumedByOrganization: (Notices.recurringGiftChanged, "resumed")
        }
    }

    fileprivate func cause(for gift: Gift) -> MailCause {
        if let actor { return .account(actor, for: organization) }
        // A guest who has only typed an address must not be able to flood it by changing the amount.
        return content == .amountChanged && gift.guest?.isConfirmed == false ? .visitor : .recipient
    }
}

extension RecurringGifts {
    var notificationHandler: JobHandler {
        JobHandler.commit(RecurringGiftNotification.self) { job, run in
            guard let recurring = try await run.snapshot.recurringGift(job.gift, of: job.donor)?.record else {
                throw RecordError("recurring gift \(job.gift) is missing")
            }
            let events = try await run.snapshot.requiredEvents((recurring.gift.allocations + job.shares).map(\.event))
            let installment = installment(of: recurring, among: events, at: run.now)
            let isDue = recurring.status == .active && recurring.revision == job.giftRevision && installment.gift != nil
            if job.content == .upcoming, !isDue { return { _ in } }
            var gift = installment.gift ?? recurring.gift
            var shares = NotifiedShares(charged: gift.allocations, of: recurring.gift)
            if !job.shares.isEmpty {
                gift.allocations = job.shares
                shares = NotifiedShares(charged: job.shares, of: gift)
            }
            let (notice, variant) = job.template(for: installment)
            var facts = [NoticeArgument("amount", .money(gift.total)), NoticeArgument("time", .instant(job.time))]
            if job.content != .endedByOrganization {
                facts += [NoticeArgument].causes(of: gift.allocations, among: events, in: gift.currency)
            }
            if events.count > 1 { facts += shares.arguments }
            if let id = job.organization {
                facts.append(NoticeArgument("sender", .text(try await run.snapshot.displayName(of: id) ?? "")))
                facts.append(NoticeArgument(organization: id))
            }
            if job.content == .dataLost { facts.append(NoticeArgument("next", .instant(recurring.nextTry))) }
            if let variant { facts.append(.variant(variant)) }
            return try await send(notice, facts, about: gift, job, run)
        }
    }

    private func send(
        _ notice: Notice,
        _ facts: [NoticeArgument],
        about gift: Gift,
        _ job: RecurringGiftNotification,
        _ run: JobRun
    ) async throws -> JobChanges {
        let subject = NoticeSubject("recurring-gift", job.gift.rawValue)
        let cause = job.cause(for: gift)
        var message = Notifier.Message(user: job.donor, notice: notice, subject: subject, facts: facts, cause: cause)
        guard let address = job.address else { return try await notifier.notify(message, run) }
        // An `AddressMail` keeps the address only until it is sent, and has no link that opens the gift.
        message.omitsMail = true
        var language = gift.guest?.language.flatMap(Language.init(rawValue:))
        if language == nil { language = try await run.snapshot.noticePreferences(of: job.donor)?.language }
        let mail = AddressMail(
            to: address,
            addressee: job.organization.map { .donor(job.donor, to: $0) },
            notice: notice,
            subject: subject,
            facts: facts,
            language: language ?? .english,
            isLimited: false,
            cause: cause
        )
        let notify = try await notifier.notify(message, run)
        let queue = try await notifier.notify([mail], run.group)
        return { txn in
            try await notify(txn)
            try await queue(txn)
        }
    }
}
