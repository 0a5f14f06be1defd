import Domain
import DomainHarness
import KVStore
import NIOConcurrencyHelpers
import Raft
import Simulation

/// Donors whose addresses change while their gifts recur. They act only in the seeds that record email.
///
/// The audit checks that no later email reaches a former address, and that the links which it has got are ended. An
/// address that staff have entered must get no token, and nothing about an anonymous gift.
final class MovingDonors: PaymentClients {
    let counterName = "mails to changed addresses"

    /// The allowed clock skew between nodes.
    private static let tolerance = Duration.seconds(1)
    private static let maxAttempts = 50
    /// The emails that are meant for a former address.
    private static let accountMails = ["welcome", "confirm-email", "email-changed"]

    private enum Change: CaseIterable {
        /// An account that gives changes its address.
        case ofAccount
        /// A guest gives, and then confirms the address with an account and changes it there.
        case ofClaimedGuest
        /// Staff correct the address of a guest who also gives anonymously.
        case byStaff
    }

    private struct Story {
        let change: Change
        let account: UserID
        /// The account, or the guest user of its first address.
        let donor: UserID
        /// A time after the change. Nil if the change was not made, as when the first gift was refused.
        var changedAt: Instant?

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
        let story = Story(change: change, account: account, donor: change == .ofAccount ? account : visit.user)
        stories.withLockedValue { $0[account] = story }
        for isAnonymous in [false, true] {
            var gift = Gift(
                donor: story.donor,
                allocations: [.init(event: causes[0], amount: 70)],
                currency: PaymentNode.currency
            )
            gift.isAnonymous = isAnonymous
            if story.donor.isGuest { gift.guest = visit.mark }
            try await give(gift, client)
        }
        try await cluster.sleep(.milliseconds(Int64(cluster.draw(2_000))))
        if change == .byStaff, try await !becomesDonor(story, causes[0], client) { return }
        let changedAt = try await Self.insist(client, "a change of address") {
            try await Self.change(story, causes[0], $0)
        }
        guard let changedAt else { return cluster.fail("the address of \(story.donor) does not change") }
        stories.withLockedValue { $0[account]?.changedAt = changedAt }
        cluster.count("changes of address")
        // At least one renewal follows the change.
        try await cluster.sleep(.seconds(4))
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
    private func becomesDonor(_ story: Story, _ cause: EventID, _ client: CardMoneyClient) async throws -> Bool {
        for _ in 0..<10 {
            let isKnown = try await client.attempt("a search for a donor") { node in
                let organization = try await node.events.event(cause).record.organizationID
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
    private static func change(_ story: Story, _ cause: EventID, _ node: PaymentNode) async throws -> Instant {
        if story.change == .byStaff {
            let event = try await node.events.event(cause).record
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
        }
        return nil
    }

    private static func problem(
        with mail: SentMail,
        isLater: Bool,
        _ story: Story,
        _ node: PaymentNode
    ) async throws -> String? {
        let isExempt = story.change == .byStaff ? try await mail.isAboutAnonymousGift(of: story.donor, node) : false
        if mail.recipient == story.new {
            if isExempt { return "is about an anonymous gift" }
            return mail.guestToken == nil ? nil : "has a token"
        }
        if isLater, !isExempt { return "has reached a former address" }
        guard let token = mail.guestToken else { return nil }
        let works = try await node.registry[GuestVisits.self].openLink(token) != nil
        return works == isExempt ? nil : works ? "has a link that still works" : "has lost its link"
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
    var guestToken: String? { word(after: "/guest/open?token=") { $0.isLetter || $0.isNumber } }

    private func word(after prefix: String, while isIncluded: (Character) -> Bool) -> String? {
        text.firstRange(of: prefix).map { String(text[$0.upperBound...].prefix(while: isIncluded)) }
    }

    func isAboutAnonymousGift(of donor: UserID, _ node: PaymentNode) async throws -> Bool {
        let parts = field("Gala-About").split(separator: "/")
        guard let id = parts.last.flatMap({ UInt64($0) }) else { return false }
        let snapshot = try await node.database.snapshot()
        var donation = id
        switch parts[0] {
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
