import DomainAccounts
import DomainConfiguration
import DomainCore
import DomainEvents
import DomainNotifications
import DomainTickets
import KVStore

/// Queues the emails of a message for one page of its audience, and schedules the next page.
///
/// The commit that queues an email also writes a marker for its address, so that an address gets the message once,
/// however many gifts or tickets lead to it. The last steps delete the markers.
struct OrganizerMessageJob: Job {
    static let kind = JobKind(186, "organizer-message")
    let message: OrganizerMessageID
    let organization: OrganizationID
    /// The number of the step.
    let revision: UInt64
    var subject: UInt64 { message.rawValue }
    var unknownFields = UnknownFields()

    init(_ message: OrganizerMessage, step: UInt64) {
        self.message = message.id
        organization = message.organization
        revision = step
    }

    private init(after job: Self) {
        message = job.message
        organization = job.organization
        revision = job.revision + 1
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        message = try reader.id(1)
        organization = try reader.id(2)
        revision = try reader.number(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, message)
        writer.id(2, organization)
        writer.number(3, revision)
    }

    var next: Self { Self(after: self) }
}

extension OrganizerMessages {
    private struct Recipient {
        let address: String
        let addressee: AddressMail.Addressee?
        let language: Language
        /// Whether the address is known to be the person's own.
        let isConfirmed: Bool
        var tracking: MailTracking?
    }

    var handler: JobHandler { .commit(OrganizerMessageJob.self) { job, run in try await plan(job, run) } }

    private func plan(_ job: OrganizerMessageJob, _ run: JobRun) async throws -> JobChanges {
        let snapshot = run.snapshot
        let organization = job.organization
        let key = DonorKeys.message(job.message, of: organization)
        guard let stored = try await snapshot.record(OrganizerMessage.self, at: key), !stored.record.isOver else {
            return try await deleteMarkers(job, run)
        }
        var message = stored.record
        var batch: [(recipient: Recipient, marker: DomainKey)] = []
        let allowance = Allowance.mails(of: organization, perDay: context.settings[.organizerMailsPerDay])
        if try await snapshot.maySend(message) {
            let (found, next) = try await recipients(of: message, snapshot)
            let unsent = try await unsent(found, job, snapshot)
            let remaining = try await allowance.remaining(at: run.now, snapshot)
            batch = Array(unsent.prefix(remaining.amount))
            message.recipients += batch.count
            if batch.count < unsent.count {
                message.status = .waiting
                message.resumesAt = remaining.until
            } else {
                message.status = next == nil ? .sent : .sending
                message.resumesAt = nil
                message.cursor = next
            }
        } else {
            message.status = .stopped
            message.resumesAt = nil
        }
        let mails = try await mails(of: message, to: batch.map(\.recipient), snapshot)
        let queue = try await Notifier(settings: context.notifications).notify(mails, run.group)
        let changed = message
        let markers = batch.map(\.marker)
        return { txn in
            // If the message was stopped, or another message has used the quota, the next step decides again.
            var isCurrent = try await txn.get(key.bytes)?.version == stored.version
            if isCurrent, !markers.isEmpty {
                isCurrent = try await allowance.take(markers.count, at: run.now, txn)
            }
            if isCurrent {
                for marker in markers { txn.put(DonorKeys.marker, at: marker.bytes) }
                try await queue(txn)
                txn.put(changed, at: key)
            }
            try txn.schedule(job.next, at: run.home, due: isCurrent ? changed.resumesAt ?? run.now : run.now)
        }
    }

    private func deleteMarkers(_ job: OrganizerMessageJob, _ run: JobRun) async throws -> JobChanges {
        let markers = DonorKeys.recipients(of: job.message, job.organization)
        let page = try await run.snapshot.entries(under: markers, PageRequest(limit: 500))
        return { txn in
            for item in page.items { txn.delete(item.key) }
            if page.next != nil { try txn.schedule(job.next, at: run.home, due: run.now.advanced(by: .seconds(1))) }
        }
    }

    // MARK: Recipients

    private func recipients(
        of message: OrganizerMessage,
        _ snapshot: Snapshot
    ) async throws -> (found: [Recipient], next: [UInt8]?) {
        let scope = try await DonorScope(message.organization, event: message.draft.event, snapshot, context)
        var found: [Recipient]
        let next: [UInt8]?
        if message.draft.audience == .ticketHolders, let event = message.draft.event {
            let page = try await snapshot.ticketHolders(of: event, after: message.cursor)
            found = try await recipients(page.holders.map { ($0, .buyer($0, at: event)) }, snapshot)
            next = page.next
        } else {
            let gifts = try await GiftReader(
                of: message.organization,
                event: message.draft.event,
                in: snapshot,
                details: .donor
            )
            let page = try await gifts.page(ReceivedGiftFilter(), PageRequest(limit: 100, after: message.cursor))
            let ids = page.items.filter { !$0.isVoid }.compactMap(\.donor).map { DonorID($0.id) }
            let donors = try await snapshot.donors(ids, of: message.organization).compactMap(\.self)
                .filter(\.details.allowsContact)
            let language = try await snapshot.language(ofUser: message.author)
            let own = donors.compactMap { donor in donor.recipient.map { (user: $0, addressee: donor.addressee) } }
            found = try await recipients(own, snapshot)
            found += donors.filter { $0.recipient == nil }.compactMap { donor in
                donor.details.email.map {
                    Recipient(
                        address: $0,
                        addressee: donor.addressee,
                        language: language,
                        isConfirmed: false,
                        tracking: donor.mailTracking
                    )
                }
            }
            next = page.next
        }
        let unsubscribed = try await scope.unsubscribed(among: found.map(\.address))
        return (found.filter { !unsubscribed.contains($0.address) }, next)
    }

    /// Omits users who have turned off emails about events.
    private func recipients(
        _ people: [(user: UserID, addressee: AddressMail.Addressee?)],
        _ snapshot: Snapshot
    ) async throws -> [Recipient] {
        let users = try await snapshot.users(people.map(\.user))
        let preferences = try await snapshot.noticePreferences(of: people.map(\.user))
        var found: [Recipient] = []
        for (person, (user, chosen)) in zip(people, zip(users, preferences)) {
            guard let user, chosen?.channels(of: .events).contains(.email) ?? true,
                let address = try await snapshot.currentAddress(of: user)
            else { continue }
            found.append(
                Recipient(
                    address: address,
                    addressee: person.addressee,
                    language: chosen?.language ?? .english,
                    isConfirmed: user.isEmailConfirmed
                )
            )
        }
        return found
    }

    private func unsent(
        _ recipients: [Recipient],
        _ job: OrganizerMessageJob,
        _ snapshot: Snapshot
    ) async throws -> [(recipient: Recipient, marker: DomainKey)] {
        let markers = recipients.map { recipient in
            let digest = context.secrets.donorDigest(of: Array(FoldedAddress(recipient.address).text.utf8))
            return DonorKeys.recipients(of: job.message, job.organization).appending(digest)
        }
        let found = try await snapshot.entries(at: markers)
        var seen: Set<DomainKey> = []
        return markers.indices.filter { found[$0] == nil && seen.insert(markers[$0]).inserted }
            .map { (recipients[$0], markers[$0]) }
    }

    private func mails(
        of message: OrganizerMessage,
        to recipients: [Recipient],
        _ snapshot: Snapshot
    ) async throws -> [AddressMail] {
        if recipients.isEmpty { return [] }
        var facts = [
            NoticeArgument("subject", .text(message.draft.subject)),
            NoticeArgument("sender", .text(try await snapshot.senderName(of: message.organization))),
            NoticeArgument("organization", .text(message.organization.description)),
        ]
        if let id = message.draft.event {
            let event = try await context.event(id, of: message.organization, in: snapshot)
            facts.append(NoticeArgument("event", .text(event.details.name)))
        }
        return recipients.map { recipient in
            var mail = AddressMail(
                to: recipient.address,
                addressee: recipient.addressee,
                notice: message.draft.audience == .donors ? Notices.messageToDonors : Notices.messageToTicketHolders,
                subject: NoticeSubject("organizer-message", message.id.rawValue),
                facts: facts,
                language: recipient.language,
                isLimited: !recipient.isConfirmed,
                isOptional: true,
                cause: .account(message.author, for: message.organization),
                tracking: recipient.tracking
            )
            mail.sender = message.organization
            return mail
        }
    }
}
