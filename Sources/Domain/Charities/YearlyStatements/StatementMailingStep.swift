import DomainAccounts
import DomainCore
import DomainDonors
import DomainEvents
import DomainLedger
import DomainNotifications
import KVStore

/// Advances a ``StatementMailing`` by one page. Only this job writes a running mailing, so its snapshot is current.
struct StatementMailingStep: Job {
    static let kind = JobKind(140, "statement-mailing")
    let organization: OrganizationID
    let year: Int
    let step: UInt64
    var subject: UInt64 { organization.rawValue }
    var revision: UInt64 { step << 16 | UInt64(year) }
    var unknownFields = UnknownFields()

    private static let pageSize = 200
    /// The most emails that are queued each second. Each email renders a PDF, and shares its lane with receipts.
    private static let mailsPerStep = 10

    init(_ mailing: StatementMailing) {
        organization = mailing.organization
        year = mailing.year
        step = mailing.step
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        organization = try reader.id(1)
        year = Int(try reader.signed(2))
        step = try reader.number(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, organization)
        writer.signed(2, Int64(year))
        writer.number(3, step)
    }

    static func handler(_ notifier: Notifier, _ receipts: Receipts) -> JobHandler {
        JobHandler.commit(StatementMailingStep.self) { job, run in
            let key = StatementMailing.key(job.organization, year: job.year)
            guard var mailing = try await run.snapshot.record(StatementMailing.self, at: key)?.record,
                mailing.step == job.step
            else { return { _ in } }
            let due = mailing.phase == .sending ? run.now.advanced(by: .seconds(1)) : run.now
            let changes: JobChanges
            switch mailing.phase {
            case .onlineGifts: changes = try await collectPayers(&mailing, run)
            case .offlineGifts where mailing.isByDonorRecord: changes = try await collectDonors(&mailing, run)
            case .offlineGifts: changes = try await collectContacts(&mailing, run)
            case .sending: changes = try await send(&mailing, notifier, receipts, run)
            case .finished: return { _ in }
            }
            mailing.step += 1
            let next = mailing
            return { txn in
                try await changes(txn)
                txn.put(next, at: key)
                if next.phase != .finished { try txn.schedule(StatementMailingStep(next), at: run.home, due: due) }
            }
        }
    }

    // MARK: Collecting

    /// Collects payers from the ledger, because ``GiftReader`` does not disclose who gave anonymously.
    private static func collectPayers(_ mailing: inout StatementMailing, _ run: JobRun) async throws -> JobChanges {
        let snapshot = run.snapshot
        if mailing.event == nil {
            let page = try await snapshot.events(
                of: [mailing.organization],
                PageRequest(limit: 1, after: mailing.eventCursor)
            )
            mailing.event = page.items.first?.record.id
            mailing.eventCursor = page.places.first ?? page.next
            if mailing.eventCursor == nil { mailing.phase = mailing.isPastNamedDonors ? .sending : .offlineGifts }
        }
        guard let event = mailing.event else { return { _ in } }
        let issuer = try await snapshot.identity(of: mailing.organization)
        let earliest = StatementPeriod(mailing.year, of: issuer?.profile, now: run.now).earliest
        let homes = try await snapshot.homes(of: event).all
        let page = try await snapshot.entries(
            of: .cause(event),
            in: homes,
            PageRequest(limit: pageSize, after: mailing.cursor)
        )
        // A card payment is posted when it settles, so an entry may be much newer than its position.
        let isPast = !page.items.isEmpty && page.items.allSatisfy { $0.at.instant < earliest }
        mailing.cursor = isPast ? nil : page.next
        if mailing.cursor == nil { mailing.event = nil }
        // This byte orders the emails. Donor records have 1, so anonymous payers come last.
        let prefix = mailing.recipients.appending(byte: mailing.isByDonorRecord ? 2 : 0)
        let gifts = page.items.filter { $0.entry.kind == .donation && $0.at.instant >= earliest }
        let donors = gifts.filter { $0.entry.isAnonymous || !mailing.isByDonorRecord }.compactMap {
            posting -> UserID? in
            if case .wallet(let donor) = posting.entry.counterpart { donor } else { posting.entry.giver }
        }
        var rows: [(key: DomainKey, donor: UserID)] = []
        for id in Set(donors).sorted() {
            let donor = id.isGuest ? try await snapshot.user(id)?.claimedBy?.user ?? id : id
            // An account's statement includes the gifts that its user made as a guest. Both therefore share one row,
            // which names the account.
            let guest = donor.isGuest ? donor : try await snapshot.guestUsers(of: donor).first
            rows.append((prefix.appending(guest ?? donor), donor))
        }
        let recipients = rows
        return { txn in
            for (key, donor) in recipients {
                if donor.isGuest, try await txn.get(key.bytes) != nil { continue }
                txn.put(StatementRecipient(donor.rawValue, isContact: false), at: key)
            }
        }
    }

    private static func collectDonors(_ mailing: inout StatementMailing, _ run: JobRun) async throws -> JobChanges {
        let profile = try await run.snapshot.profile(of: mailing.organization)
        let filter = StatementPeriod(mailing.year, of: profile, now: mailing.startedAt).filter
        let reader = try await GiftReader(of: mailing.organization, in: run.snapshot, details: .donor)
        let page = try await reader.page(filter, PageRequest(limit: pageSize, after: mailing.cursor))
        return add(page.items.compactMap { $0.donor?.id }, next: page.next, to: &mailing)
    }

    private static func collectContacts(_ mailing: inout StatementMailing, _ run: JobRun) async throws -> JobChanges {
        let request = PageRequest(limit: pageSize, after: mailing.cursor)
        let page = try await run.snapshot.contacts(of: mailing.organization, request)
        let contacts = page.items.filter { $0.details.email != nil }
        return add(contacts.map(\.id.rawValue), next: page.next, to: &mailing)
    }

    private static func add(_ ids: [UInt64], next: [UInt8]?, to mailing: inout StatementMailing) -> JobChanges {
        mailing.cursor = next
        if next == nil { mailing.phase = .sending }
        let prefix = mailing.recipients.appending(byte: 1)
        return { txn in
            for id in ids { txn.put(StatementRecipient(id, isContact: true), at: prefix.appending(id)) }
        }
    }

    // MARK: Sending

    /// Queues the emails for a page of recipients. While the author is no longer a manager, or the organization is
    /// hidden, the recipients are deleted without an email. A mailing without an author does the same while the
    /// organization is hidden, or all of its managers and owners are blocked.
    private static func send(
        _ mailing: inout StatementMailing,
        _ notifier: Notifier,
        _ receipts: Receipts,
        _ run: JobRun
    ) async throws -> JobChanges {
        let request = PageRequest(limit: mailsPerStep, after: mailing.cursor)
        let page = try await run.snapshot.entries(under: mailing.recipients, request)
        mailing.cursor = page.next
        if page.next == nil { mailing.phase = .finished }
        var mails: [JobChanges] = []
        let builder = try await StatementBuilder(of: mailing.organization, in: run.snapshot)
        let mailer = StatementMailer(builder, year: mailing.year, by: mailing.author, notifier, receipts, run)
        let maySend =
            if let author = mailing.author {
                try await run.snapshot.mayPublish(author, for: mailing.organization)
            } else {
                try await !run.snapshot.isSuspended(mailing.organization)
            }
        for item in page.items where maySend {
            let recipient = try Stored<StatementRecipient>(item.entry, at: item.key).record
            mailing.isPastNamedDonors = mailing.isByDonorRecord && !recipient.isContact
            guard let mail = try await mailer.mail(to: recipient, of: mailing) else { continue }
            mails.append(mail.changes)
            if mail.isCounted { mailing.sent += 1 }
        }
        let outgoing = mails
        return { txn in
            for mail in outgoing { try await mail(txn) }
            for item in page.items { txn.delete(item.key) }
        }
    }
}
