import DomainAccounts
import DomainCore
import DomainEvents
import DomainNotifications
import KVStore

/// Issues and sends the receipt for a settled donation, and notifies the webhooks of the receiving organizations.
///
///     donation-settled ──▶ gifts-received ──▶ email
///     donors' partition    organization's: donor record, receipt number, release of the email
///
/// The email is held until the receipt has its number. An email that was sent earlier would have to number its own
/// receipt, and would conflict with all other emails that do so. An anonymous donation has no `gifts-received` job, so
/// its email is not held. If that job is dead, the email is released without a number, and then numbers its receipt.
struct DonationSettled: Job {
    static let kind = JobKind(3, "donation-settled")
    let donation: DonationID
    let donor: UserID
    var subject: UInt64 { donation.rawValue }
    var unknownFields = UnknownFields()

    init(_ donation: DonationID, by donor: UserID) {
        self.donation = donation
        self.donor = donor
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        donation = try reader.id(1)
        donor = try reader.id(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, donation)
        writer.id(2, donor)
    }

    static func handler(_ notifier: Notifier, _ listeners: DonationListeners) -> JobHandler {
        JobHandler.together(DonationSettled.self) { facts, group in
            let donors = Set(facts.map(\.donor)).sorted()
            let keys = facts.map { DonationKeys.donation($0.donation, of: $0.donor) } + Notifier.keys(of: donors)
            let found = try await group.snapshot.entries(at: keys)
            var donations: [Stored<Donation>] = []
            donations.reserveCapacity(facts.count)
            for (index, job) in facts.enumerated() {
                guard let entry = found[index] else { throw RecordError("donation \(job.donation) is missing") }
                donations.append(try Stored(entry, at: keys[index].bytes))
            }
            listeners.expectReads(of: donations.map(\.record), in: group.snapshot)
            let recipients = try await notifier.recipients(
                donors,
                keys[facts.count...],
                found[facts.count...],
                of: Notices.donationReceipt.topic,
                group.snapshot
            )
            let receiving = try await ReceivingCauses(of: donations, group.snapshot)
            let events = receiving.events
            group.snapshot.expect(events.map { OrganizerNews.Subscription.key($0.record.organizationID).bytes })
            let causes = try await causes(of: events.map(\.record), group.snapshot)
            let users = try stride(from: facts.count + 1, to: keys.count, by: 2).compactMap { index in
                try found[index].map { try Stored<User>($0, at: keys[index].bytes) }
            }
            let issue = try await IssuedReceipt.issue(donations, donors: users, events: events, group)
            let receipts = try await notifier.prepare(donations.map { try receipt($0, causes) }, recipients, group)
            let webhookEvents = webhookEvents(donations, causes)
            let changes = donations.map { receiving.change(of: $0, isSettlement: true, difference: \.amount) }
            let matchings = changes.flatMap { receiving.matchings(for: $0, revision: 0) }
            let report = try await listeners.report(changes, matching: matchings, group)
            return { txn in
                try await issue(txn)
                let mails = try await report(txn, receipts(txn))
                for mail in mails.values.sorted() { try txn.releaseMail(mail, due: group.now) }
                for (organization, content) in webhookEvents {
                    try await txn.notifyWebhooks(.donationReceived, content, of: organization, at: group.now)
                }
            }
        }
        .sharingCommits()
    }

    /// The details of a receiving event that the notifications need.
    private struct Cause {
        let name: String
        /// The event's organization, if it has a subscribed webhook.
        let subscriber: OrganizationID?
    }

    private static func causes(of events: [Event], _ snapshot: Snapshot) async throws -> [EventID: Cause] {
        let organizations = Set(events.map(\.organizationID)).sorted()
        let subscribers = try await snapshot.organizations(organizations, withWebhookFor: .donationReceived)
        var causes: [EventID: Cause] = [:]
        for event in events {
            let organization = event.organizationID
            let subscriber = subscribers.contains(organization) ? organization : nil
            causes[event.id] = Cause(name: event.details.name, subscriber: subscriber)
        }
        return causes
    }

    private static func receipt(
        _ stored: Stored<Donation>,
        _ causes: [EventID: Cause]
    ) throws(RecordError) -> Notifier.Message {
        let donation = stored.record
        var facts = [
            NoticeArgument("total", .money(donation.total)),
            NoticeArgument("donation", .text(donation.id.description)),
            NoticeArgument("time", .instant(stored.paidAt)),
        ]
        for leg in donation.legs {
            guard let cause = causes[leg.event] else {
                throw RecordError("an event of donation \(donation.id) is missing")
            }
            facts.append(NoticeArgument("causes", .share(of: cause.name, Money(leg.amount, donation.currency))))
        }
        var message = Notifier.Message(
            user: donation.donor,
            notice: Notices.donationReceipt,
            subject: NoticeSubject("donation", donation.id.rawValue),
            facts: facts,
            cause: donation.payment == nil ? .walletPayment : .cardPayment
        )
        message.holdsMail = true
        return message
    }

    /// Returns the webhook events for organizations that have a subscribed webhook.
    private static func webhookEvents(
        _ donations: [Stored<Donation>],
        _ causes: [EventID: Cause]
    ) -> [(OrganizationID, DonationPayload)] {
        var webhookEvents: [(OrganizationID, DonationPayload)] = []
        for donation in donations {
            for leg in donation.record.legs {
                guard let organization = causes[leg.event]?.subscriber else { continue }
                webhookEvents.append((organization, DonationPayload(leg)))
            }
        }
        return webhookEvents
    }
}
