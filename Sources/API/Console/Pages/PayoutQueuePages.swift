import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import KVStore

/// The console's equivalent of `galactl payout`. An admin other than the requester approves or rejects a payout. An
/// admin then makes the bank transfer outside Gala, and records it with the step `pay`, or its failure with `fail`.
struct PayoutQueuePages: PlatformPageGroup {
    private let payouts: Payouts
    private let platform: Platform

    init(_ services: PageServices, _ platform: Platform) {
        self.platform = platform
        payouts = platform.payouts
    }

    var routes: [PageRoute] {
        [
            PageRoute("/console/payouts", for: .admins) { try await list(.requested, $0) },
            PageRoute("/console/approved-payouts", for: .admins) { try await list(.approved, $0) },
            PageRoute("/console/all-payouts", for: .admins) { try await list(nil, $0) },
            PageRoute(
                "/console/payouts/{payout}",
                for: .admins,
                performing: [
                    .post("/v1/payouts/{payout}/approve"), .post("/v1/payouts/{payout}/reject"),
                    .post("/v1/payouts/{payout}/pay"), .post("/v1/payouts/{payout}/fail"),
                ],
                show: show,
                send: decide
            ),
        ]
    }

    private struct Row: Sendable {
        let id: String
        let amount: String
        let event: String
        let requester: String
        let when: String
        let state: String
        let tone: String
        let warnings: [String]

        init(_ review: PayoutReview) {
            let payout = review.payout
            id = payout.id.description
            amount = MoneyText.exact(payout.money) + (review.isTestMode ? " (test)" : "")
            event = payout.associate == nil ? review.eventName ?? "Event \(payout.event)" : "Helper earnings"
            requester = review.requesterName ?? "an operator or a former user"
            when = payout.made.consoleText
            warnings = review.warnings.map(\.detail.withLocalTimes)
            (state, tone) =
                switch payout.status {
                case .requested: ("Awaiting approval", "wait")
                case .approved: ("To be transferred", "wait")
                case .paid: ("Paid", "good")
                case .rejected: ("Rejected", "bad")
                case .cancelled: ("Cancelled", "")
                case .failed: ("Not transferred", "bad")
                }
        }
    }

    private struct Queue: Sendable {
        let isRequested: Bool
        let isApproved: Bool
        let isAll: Bool
        let rows: [Row]
        let more: String?
    }

    private func list(_ status: Payout.Status?, _ call: PageCall) async throws -> PageReply {
        let page = try await payouts.queue(status: status, call.page(limit: 50))
        let view = Queue(
            isRequested: status == .requested,
            isApproved: status == .approved,
            isAll: status == nil,
            rows: page.items.map(Row.init),
            more: call.next(page)
        )
        return .page("console-payouts", view, title: "Payouts")
    }

    private struct Details: Sendable {
        let row: Row
        let facts: [ConsoleFact]
        /// Whether this admin requested the payout, and its next step needs another admin.
        let isOwn: Bool
        let canApprove: Bool
        let canPay: Bool
        /// Whether a warning blocks approving and paying, unless the admin ticks the box that overrides it.
        let needsOverride: Bool
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let admin = try call.user()
        let review = try await payouts.review(payouts.payout(call.id("payout"), for: admin, isPrivileged: true))
        let payout = review.payout
        let row = Row(review)
        let recipient = try await recipient(of: payout, call.actor())
        let names = try await AdminNames([payout.requester, payout.decider].compactMap(\.self), platform.services)
        let facts: [(String, String?)] = [
            ("Event", payout.associate == nil ? row.event : nil),
            ("From", payout.associate != nil ? row.event : payout.purse == .sales ? "Tickets" : "Gifts"),
            ("Organization", recipient?.organization), ("To the bank account", payout.bankAccount),
            ("Saved bank account", recipient?.account), ("Requested by", names[payout.requester]),
            ("Requested at", row.when),
            ("Decided by", payout.decider.map { names[$0] }), ("Reason", payout.reason),
            ("Bank reference", payout.bankReference),
        ]
        let needsDecision = payout.status == .requested || review.needsOverride || review.isUncovered
        let isOwn = needsDecision && payout.requester == admin
        let view = Details(
            row: row,
            facts: facts.compactMap { name, value in value.map { ConsoleFact(name, $0) } },
            isOwn: isOwn,
            canApprove: payout.status == .requested && !isOwn,
            canPay: payout.status == .approved && !isOwn,
            needsOverride: review.needsOverride
        )
        return .page("console-payout", view, title: "Payout of \(row.amount)")
    }

    /// Describes the organization that is paid, and how the account compares with the one that its owners have saved.
    private func recipient(of payout: Payout, _ admin: Actor) async throws -> (organization: String, account: String)? {
        guard payout.associate == nil, let id = try await platform.events.event(payout.event).record.namedOrganization
        else { return nil }
        let snapshot = try await platform.services.database.snapshot()
        guard let identity = try await snapshot.identity(of: id) else { return nil }
        let approval = try await snapshot.isApproved(id) ? "approved" : "not approved"
        let saved = try await platform.profiles.bankAccount(of: id, admin)
        let account = saved.map { saved in
            (saved.matches(payout.bankAccount) ? "The same" : "Another one: \(saved.account)")
                + ", saved \(saved.savedAt.consoleText)"
        }
        return ("\(identity.lines(in: .english).joined(separator: ", ")) (\(approval))", account ?? "None")
    }

    @Sendable private func decide(_ call: PageCall) async throws -> PageReply {
        guard let step = call.form.text("step").flatMap(Payout.Step.init(rawValue:)), step != .cancel else {
            throw FormRejection(form: call.form.withNotice("Please use one of the buttons"))
        }
        let id: PayoutID = try call.id("payout")
        let admin: UserID = try call.user()
        let decision = try call.read { form in
            var decision = Payouts.Decision(step, by: admin, isPrivileged: true)
            if step == .reject || step == .fail {
                decision.reason = form.required("reason", "Reason", .text(1...500, lines: true))
            }
            if step == .pay {
                decision.bankReference = form.required("bankReference", "Bank reference", .text(1...100))
            }
            decision.overrides = form.isTicked("override")
            return decision
        }
        do {
            try await call.repeating { _ = try await payouts.decide(id, decision) }
        } catch let error as DomainError where error.code == "override-needed" {
            var form = call.form.renewed()
            form.refuse("override", "Override", "Please read the warning, and tick this to proceed anyway.")
            throw FormRejection(form: form, status: 409)
        }
        return .redirect("/console/payouts/\(id)")
    }
}
