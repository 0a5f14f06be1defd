import Domain
import DomainHarness
import KVStore
import NIOConcurrencyHelpers
import Raft
import Simulation

/// Donors whose addresses change while their gifts recur. They act only in the seeds that record email.
///
/// The audit checks that no later email reaches a former address, and that the links which it has got are ended. An
/// address that staff have entered must get no token, and nothing about an anonymous gift. Each address of a divided
/// gift must get the receipts of its own share, and nothing of the other. An erasure must announce the end of a gift.
final class MovingDonors: PaymentClients {
    let counterName = "mails to changed addresses"

    /// The allowed clock skew between nodes.
    private static let tolerance = Duration.seconds(1)
    private static let maxAttempts = 50
    /// The emails that are meant for a former address.
    private static let accountMails = ["welcome", "confirm-email", "email-changed"]
    /// The share of the organization that may correct the address.
    private static let share: Int64 = 70
    /// The share of the other organization of a divided gift.
    private static let otherShare: Int64 = 58
    private static let otherOrganizer = UserID(97)

    private enum Change: CaseIterable {
        /// An account that gives changes its address.
        case ofAccount
        /// A guest gives, and then confirms the address with an account and changes it there.
        case ofClaimedGuest
        /// Staff correct the address of a guest who also gives anonymously.
        case byStaff
        /// Like ``byStaff``, but the named gift also has a share for another organization.
        case ofOneShare
        /// Like ``byStaff``, and then staff erase the donor.
        case beforeErasure

        var isByStaff: Bool { self != .ofAccount && self != .ofClaimedGuest }
    }

    private struct Story {
        let change: Change
        let account: UserID
        /// The account, or the guest user of its first address.
        let donor: UserID
        /// A time after the change. Nil if the change was not made, as when the first gift was refused.
        var changedAt: Instant?
        /// The shared cause that both gifts support.
        let cause: EventID
        var isErased = false

        var former: String { "user\(account)@example.org" }
        var new: String { "new-" + former }
    }

    private let stories = NIOLockedValueBox<[UserID: Story]>([:])

    func run(as user: UserID, causes: [EventID], _ cluster: SimulatedCluster<PaymentNode>) async throws {
        let client = CardMoneyClient(cluster: cluster)
        guard let server = try await Self.insist(client, "the mail server", { [$0.mailServer] })?[0] else { return }
        let account = UserID(5_000 + user.rawValue)
        let change = Change.allCases[cluster.draw(Change.allCases.count)]
        try await client.signUp(account, .donor, secrets: server)
        let visit = try await Self.insist(client, "a visit") { node in
            try await node.registry[GuestVisits.self].begin(.init(name: "Vera", email: "user\(account)@example.org"))
        }
        guard let visit else { return cluster.fail("a guest cannot begin a visit") }
        let donor = change == .ofAccount ? account : visit.user
        let story = Story(change: change, account: account, donor: donor, cause: causes[0])
        stories.withLockedValue { $0[account] = story }
        for isAnonymous in [false, true] {
            var gift = Gift(
                donor: story.donor,
                allocations: [.init(event: causes[0], amount: Self.share)],
                currency: PaymentNode.currency
            )
            gift.isAnonymous = isAnonymous
            if story.donor.isGuest { gift.guest = visit.mark }
            if change == .ofOneShare, !isAnonymous {
                guard let other = try await openOtherCause(client) else { return cluster.fail("a cause does not open") }
                gift.allocations.append(.init(event: other, amount: Self.otherShare))
            }
            try await give(gift, client)
        }
        try await cluster.sleep(.milliseconds(Int64(cluster.draw(2_000))))
        if change.isByStaff, try await !becomesDonor(story, client) { return }
        let changedAt = try await Self.insist(client, "a change of address") { try await Self.change(story, $0) }
        guard let changedAt else { return cluster.fail("the address of \(story.donor) does not change") }
        stories.withLockedValue { $0[account]?.changedAt = changedAt }
        cluster.count("changes of address")
        // At least one renewal follows the change.
        try await cluster.sleep(.seconds(4))
        if change == .ofOneShare { try await endFromFormerAddress(story, client) }
        if change == .beforeErasure { try await erase(story, client) }
    }

    private func openOtherCause(_ client: CardMoneyClient) async throws -> EventID? {
        let owner = Self.otherOrganizer
        let key = RequestKey(caller: owner, route: "POST /v1/events", key: "other", fingerprint: [])
        let draft = Events.Draft(owner: owner, currency: PaymentNode.currency, details: EventDetails(name: "Other"))
        let result = try await Self.insist(client, "another organization's cause") { node in
            try await node.events.make(draft, once: key) {
                RecordedResponse(status: 201, content: Array($0.id.description.utf8))
            }.conclusion
        }
        guard case .answered(let response) = result else { return nil }
        return EventID(String(decoding: response.content, as: UTF8.self))
    }

    /// Ends what the former address can end of the divided gift, which must be exactly the other organization's share.
    private func endFromFormerAddress(_ story: Story, _ client: CardMoneyClient) async throws {
        let left = try await Self.insist(client, "the end of a share") { node -> [EventID] in
            guard let gift = try await Self.namedGift(story, node) else { return [] }
            let mark = GuestMark(visit: 0, isConfirmed: true)
            let pass = GuestPass(story.donor, .address, mark, from: node.registry.services.now)
            let withheld = try await node.registry[GuestVisits.self].withheldEvents(of: gift.id, from: pass)
            try await node.recurringGifts.end(gift.id, by: story.donor, sparing: withheld)
            return try await Self.namedGift(story, node)?.gift.allocations.map(\.event) ?? []
        }
        if left != [story.cause] { client.cluster.fail("the former address of \(story.donor) has left \(left ?? [])") }
        client.cluster.count("shares ended from a former address")
    }

    private static func namedGift(_ story: Story, _ node: PaymentNode) async throws -> RecurringGift? {
        try await node.recurringGifts.list(of: story.donor, PageRequest()).items.first { !$0.record.gift.isAnonymous }?
            .record
    }

    /// Staff cannot erase a donor during a payment. One whose response was lost may stay open until the workload closes.
    private func erase(_ story: Story, _ client: CardMoneyClient) async throws {
        for _ in 0..<10 {
            let isErased = try await Self.insist(client, "an erasure") { node in
                let event = try await node.events.event(story.cause).record
                let donor = DonorID(story.donor.rawValue)
                do {
                    try await node.registry[DonorData.self].erase(donor, of: event.organizationID, by: event.owner)
                    return true
                } catch let error as DomainError where error.code == "open-payment" {
                    return false
                }
            }
            guard let isErased else { return client.cluster.fail("staff cannot erase \(story.donor)") }
            if isErased {
                stories.withLockedValue { $0[story.account]?.isErased = true }
                return client.cluster.count("erasures of corrected donors")
            }
            try await client.cluster.sleep(.milliseconds(700))
        }
        client.cluster.count("erasures refused during a payment")
    }

    /// Repeats an idempotent request until it succeeds. Returns nil if it never does.
    private static func insist<Value: Sendable>(
        _ client: CardMoneyClient,
        _ name: String,
        _ request: @escaping @Sendable (PaymentNode) async throws -> Value
    ) async throws -> Value? {
        var calmAttempts = 0
        while calmAttempts < maxAttempts {
            if let value = try await client.attempt(name, timeout: .seconds(10), request) { return value }
            if !client.cluster.isFaultPhase { calmAttempts += 1 }
            try await client.cluster.sleep(.milliseconds(200))
        }
        return nil
    }

    private func give(_ gift: Gift, _ client: CardMoneyClient) async throws {
        let draft = RecurringGiftDraft(gift, GiftInterval(seconds: 2), from: .init(source: "tok_ok"))
        let key = RequestKey(
            caller: gift.donor,
            route: "POST /v1/recurring-gifts",
            key: "\(gift.isAnonymous)",
            fingerprint: []
        )
        let result = try await Self.insist(client, "a moving donor's gift") { node in
            try await node.registry[RecurringGifts.self].make(draft, once: key) { _ in
                RecordedResponse(status: 201, content: [])
            }.conclusion
        }
        if result == nil { client.cluster.fail("the gift of \(gift.donor) has no known outcome") }
    }

    /// Waits until staff can see the donor. They never can if the first gift is declined.
    private func becomesDonor(_ story: Story, _ client: CardMoneyClient) async throws -> Bool {
        for _ in 0..<10 {
            let isKnown = try await client.attempt("a search for a donor") { node in
                let organization = try await node.events.event(story.cause).record.organizationID
                return try await node.database.snapshot().donor(DonorID(story.donor.rawValue), of: organization) != nil
            }
            if isKnown == true { return true }
            try await client.cluster.sleep(.seconds(1))
        }
        return false
    }

    /// Idempotent.
    ///
    /// - Returns: A time after the change.
    private static func change(_ story: Story, _ node: PaymentNode) async throws -> Instant {
        if story.change.isByStaff {
            let event = try await node.events.event(story.cause).record
            try await MoneyNode.createUser(event.owner, in: node.database)
            let donor = DonorID(story.donor.rawValue)
            try await node.registry[DonorDirectory.self].correct(donor, of: event.organizationID, by: event.owner) {
                $0.email = story.new
            }
        } else {
            let accounts = Accounts(node.registry.services, secrets: node.registry[(any SecretMaker).self])
            if try await accounts.user(story.account).record.profile.email == story.former {
                try await accounts.confirm(FoldedAddress(story.former), of: story.account)
                let version = try await accounts.user(story.account).version
                _ = try await accounts.update(story.account, ifVersion: version) { $0.email = story.new }
            }
            try await accounts.confirm(FoldedAddress(story.new), of: story.account)
        }
        return try await node.database.snapshot().timestamp.instant
    }

    // MARK: Closing

    private var allStories: [Story] { stories.withLockedValue { $0.values.sorted { $0.account < $1.account } } }

    /// Ends all gifts.
    func finish(_ users: [UserID], _ cluster: SimulatedCluster<PaymentNode>) async throws {
        for donor in allStories.map(\.donor) {
            let isDone = try await Self.insist(CardMoneyClient(cluster: cluster), "the end of a gift") { node in
                let gifts = node.registry[RecurringGifts.self]
                for gift in try await gifts.list(of: donor, PageRequest()).items {
                    try await gifts.end(gift.record.id, by: donor)
                }
                return true
            }
            if isDone == nil { return cluster.fail("the gifts of \(donor) do not end") }
        }
    }

    func audit(_ users: [UserID], _ node: PaymentNode) async throws -> String? {
        guard let mails = node.mailServer?.mails.map(SentMail.init) else { return nil }
        let log = node.registry[Notifications.self].deliveries
        let deliveries = try await MoneyNode.everything { try await log.list(.init(), $0) }
        let queuedAt = Dictionary(deliveries.map { ($0.id.description, $0.createdAt) }) { first, _ in first }
        for story in allStories {
            guard let changedAt = story.changedAt else { continue }
            for mail in mails where !Self.accountMails.contains(mail.field("Gala-Notice")) {
                guard [story.former, story.new].contains(mail.recipient) else { continue }
                guard let time = queuedAt[mail.delivery] else { return "mail \(mail.delivery) has no delivery" }
                let isLater = time > changedAt.advanced(by: Self.tolerance)
                if let problem = try await Self.problem(with: mail, isLater: isLater, story, node) {
                    return "after the change \(story.change), mail \(mail.delivery) to \(mail.recipient) \(problem)"
                }
            }
            if let missing = try await Self.missingMail(among: mails, story, node) {
                return "after the change \(story.change), \(missing)"
            }
        }
        return nil
    }

    private static func missingMail(
        among mails: [SentMail],
        _ story: Story,
        _ node: PaymentNode
    ) async throws -> String? {
        func isSent(_ notice: String, about id: UInt64? = nil, to address: String) -> Bool {
            mails.contains { mail in
                mail.recipient == address && mail.field("Gala-Notice") == notice && (id == nil || mail.subjectID == id)
            }
        }
        if story.isErased, !isSent("recurring-gift-ended", to: story.new) {
            return "the gift of \(story.donor) has ended without a message"
        }
        guard story.change == .ofOneShare, let changedAt = story.changedAt else { return nil }
        for stored in try await MoneyNode.everything({ try await node.donations.history(of: story.donor, $0) }) {
            let gift = stored.record
            guard gift.status == .succeeded, gift.legs.count > 1, stored.paidAt > changedAt.advanced(by: tolerance)
            else { continue }
            for address in [story.former, story.new]
            where !isSent("donation-receipt", about: gift.id.rawValue, to: address) {
                return "\(address) has no receipt for donation \(gift.id)"
            }
        }
        return nil
    }

    private static func problem(
        with mail: SentMail,
        isLater: Bool,
        _ story: Story,
        _ node: PaymentNode
    ) async throws -> String? {
        let isExempt = story.change.isByStaff ? try await mail.isAboutAnonymousGift(of: story.donor, node) : false
        if mail.recipient == story.new {
            if isExempt { return "is about an anonymous gift" }
            if mail.mentions(otherShare) || mail.mentions(share + otherShare) { return "reveals another share" }
            return mail.guestToken == nil ? nil : "has a token"
        }
        if story.change == .ofOneShare, !isExempt {
            if isLater, mail.mentions(share) || mail.mentions(share + otherShare) {
                return "reveals the corrected share"
            }
            return try await problem(withLinkIn: mail, story, node)
        }
        if isLater, !isExempt { return "has reached a former address" }
        guard let token = mail.guestToken else { return nil }
        let works = try await node.registry[GuestVisits.self].openLink(token) != nil
        return works == isExempt ? nil : works ? "has a link that still works" : "has lost its link"
    }

    /// The link in the receipt of a divided gift must open the other organization's share, and only that.
    private static func problem(withLinkIn mail: SentMail, _ story: Story, _ node: PaymentNode) async throws -> String?
    {
        guard mail.field("Gala-Notice") == "donation-receipt", let id = mail.subjectID else { return nil }
        let guests = node.registry[GuestVisits.self]
        guard let token = mail.guestToken, let pass = try await guests.openLink(token)?.pass else {
            return "has lost its link"
        }
        let stored = try await node.donations.donation(DonationID(id), for: story.donor, isPrivileged: false)
        let legs = try await guests.part(of: stored, openTo: pass).record.legs
        return legs.contains { $0.event == story.cause } ? "has a link to the corrected share" : nil
    }

    func count(_ users: [UserID], _ node: PaymentNode) async throws -> Int {
        let addresses = allStories.map(\.new)
        let mails = (node.mailServer?.mails ?? []).map(SentMail.init)
        return mails.count { addresses.contains($0.recipient) && !Self.accountMails.contains($0.field("Gala-Notice")) }
    }
}

private struct SentMail {
    let recipient: String
    private let text: String

    init(_ mail: OutgoingMail) {
        recipient = mail.recipient
        text = String(decoding: mail.message, as: UTF8.self).replacing("=\r\n", with: "").replacing("=3D", with: "=")
    }

    func field(_ name: String) -> String { word(after: name + ": ") { !$0.isNewline } ?? "" }

    var delivery: String { word(after: "Message-ID: <") { $0 != "@" } ?? "" }
    var subjectID: UInt64? { field("Gala-About").split(separator: "/").last.flatMap { UInt64($0) } }
    var guestToken: String? { word(after: "/guest/open?token=") { $0.isLetter || $0.isNumber } }

    func mentions(_ amount: Int64) -> Bool {
        text.contains(Money(amount, PaymentNode.currency).text(in: .english).prefix { $0 != " " })
    }

    private func word(after prefix: String, while isIncluded: (Character) -> Bool) -> String? {
        text.firstRange(of: prefix).map { String(text[$0.upperBound...].prefix(while: isIncluded)) }
    }

    func isAboutAnonymousGift(of donor: UserID, _ node: PaymentNode) async throws -> Bool {
        guard let id = subjectID else { return false }
        let snapshot = try await node.database.snapshot()
        var donation = id
        switch field("Gala-About").split(separator: "/")[0] {
        case "recurring-gift":
            return try await snapshot.recurringGift(RecurringGiftID(id), of: donor)?.record.gift.isAnonymous == true
        case "payment": donation = try await snapshot.payment(PaymentID(id), of: donor)?.record.purpose.id ?? id
        case "refund": donation = try await snapshot.refund(RefundID(id), of: donor)?.record.purpose.id ?? id
        default: break
        }
        return try await snapshot.donation(DonationID(donation), of: donor)?.record.isAnonymous == true
    }
}

extension PaymentNode {
    fileprivate var mailServer: SimulatedOutbound? { registry[(any OutboundTransport).self] as? SimulatedOutbound }
}

extension NotificationsCapability: PaymentClientsProvider {
    static func makePaymentClients() -> any PaymentClients { MovingDonors() }
}
