import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// The console's delivery log, and its test of the mail server.
struct DeliveryPages: SimplePageGroup {
    private static let path = "/console/deliveries"
    private static let pageSize = 50
    private static let criteria = ["q", "status"]

    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute(
                Self.path,
                for: .admins,
                keeping: Self.criteria,
                performing: [.post("/v1/deliveries/{delivery}/redeliver")],
                show: showLog,
                send: resend
            ),
            PageRoute(
                "/console/mail-test",
                for: .admins,
                performing: [.post("/v1/mail/test")],
                show: { _ in testPage(nil) },
                send: sendTest
            ),
        ]
    }

    // MARK: Log

    private struct Log: Sendable {
        let filters: [MenuLink]
        let wasResent: Bool
        var deliveries: [DeliveryRow] = []
        var more: String?
    }

    @Sendable private func showLog(_ call: PageCall) async throws -> PageReply {
        var filter = Deliveries.Filter()
        filter.status = Delivery.Status.allCases.first { $0.name == call.form.text("status") }
        let filters = [nil, Delivery.Status.waiting, .failed, .dead].map { status in
            var form = call.form
            form.put(status?.name ?? "", for: "status")
            let query = form.query(Self.criteria)
            let address = query.isEmpty ? Self.path : Self.path + "?" + query
            return MenuLink(address: address, text: status?.badge.text ?? "All", isCurrent: status == filter.status)
        }
        var view = Log(filters: filters, wasResent: call.query["resent"] != nil)
        if let recipient = call.form.text("q") {
            view.deliveries = try await latest(to: recipient, filter).map(DeliveryRow.init)
        } else {
            let page = try await platform.notifications.deliveries.list(filter, call.page(limit: Self.pageSize))
            view.deliveries = page.items.map(DeliveryRow.init)
            view.more = call.next(page).map { $0 + (filter.status.map { "&status=" + $0.name } ?? "") }
        }
        return .page("console-deliveries", view, title: "Sent messages")
    }

    /// Returns the latest deliveries to a user name or an email address, except those about anonymous gifts. A guest
    /// who has only given anonymously thus looks like an unknown address.
    private func latest(to recipient: String, _ filter: Deliveries.Filter) async throws -> [Delivery] {
        var found: [Delivery] = []
        for user in try await users(recipient) {
            var filter = filter
            filter.user = user
            let cursor = ListCursor(pageSize: Self.pageSize) { [filter] in
                try await platform.donations.withoutAnonymous(platform.notifications.deliveries.list(filter, $0))
            }
            found += try await cursor.page(PageRequest(limit: Self.pageSize)).items
        }
        let toAddress = ListCursor { try await platform.notifications.deliveries.list(toAddress: recipient, $0) }
        found += try await toAddress.collect().filter(filter.matches)
        return Array(found.sorted { $0.id > $1.id }.prefix(Self.pageSize))
    }

    /// Returns the accounts and the guest with a user name or an address.
    private func users(_ text: String) async throws -> Set<UserID> {
        let snapshot = try await platform.services.database.snapshot()
        var users: Set<UserID> = []
        if let name = Username(text), let user = try await snapshot.userID(named: name) { users.insert(user) }
        guard Profile.isAddress(text) else { return users }
        let address = FoldedAddress(text)
        users.formUnion(try await AddressIndex.users(with: address, snapshot))
        if let guest = try await snapshot.record(GuestEntry.self, at: GuestEntry.key(of: address)) {
            users.insert(guest.record.user)
        }
        return users
    }

    @Sendable private func resend(_ call: PageCall) async throws -> PageReply {
        try await DeliveryRow.resend(call) { try await platform.notifications.deliveries.redeliver($0) }
        return .redirect(Self.path + "?resent=1&" + call.form.query(Self.criteria))
    }

    // MARK: Test

    private struct MailTest: Sendable {
        struct Outcome: Sendable {
            let headline: String
            let tone: String
            let reason: String?
            let dialogue: String?
        }

        let outcome: Outcome?
    }

    private func testPage(_ outcome: MailTest.Outcome?) -> PageReply {
        .page("console-mail-test", MailTest(outcome: outcome), title: "Test email")
    }

    @Sendable private func sendTest(_ call: PageCall) async throws -> PageReply {
        let address = try call.read { $0.required("address", "Email", .email) }
        let trace = try await platform.notifications.mailDiagnostics.sendTest(to: address)
        let (headline, tone) =
            switch trace.result {
            case .done: ("The mail server accepted the email. Check the inbox and the spam folder.", "good")
            case .refusedForNow, .refusedForGood: ("The email was not sent.", "bad")
            case .unanswered: ("The mail server did not reply. The email may still arrive.", "warn")
            }
        let dialogue = trace.dialogue.isEmpty ? nil : trace.dialogue.joined(separator: "\n")
        return testPage(.init(headline: headline, tone: tone, reason: trace.result.reason, dialogue: dialogue))
    }
}
