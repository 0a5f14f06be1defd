import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainCommitments
import HTTPTypes
import Hummingbird
import KVStore

/// The clerk's page: a level, and paddle numbers typed one after another. It works as a plain form; `paddles.js` queues
/// the entries, so that typing never waits for the network.
struct ClerkPages: SimplePageGroup {
    private static let entriesShown = 30
    /// Without preset levels and recent entries, a level is an outlier if it is at least this many whole currency
    /// units.
    private static let firstOutlier: Int64 = 10_000

    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute(
                "/events/{event}/paddles",
                for: .users,
                keeping: ["amount"],
                performing: [.enterCommitment, .undoCommitment],
                show: show,
                send: send
            ).inEnglish,
            PageRoute("/events/{event}/paddles/name", for: .users, show: showName).inEnglish,
        ]
    }

    private struct View: Sendable {
        struct Row: Sendable {
            let id: String
            let paddle: Int64
            let who: String
            let amount: String
            let state: String?
        }

        struct Level: Sendable {
            let value: String
            let text: String
        }

        let event: String
        let name: String
        let sign: String
        let promised: String
        let result: String
        let hasLevel: Bool
        let levels: [Level]
        /// The level that was refused until the clerk confirms it.
        let outlier: Level?
        let entries: [Row]
        let more: String?
    }

    private func event(_ call: PageCall) async throws -> Event {
        try await platform.tickets.doors.requireStaff(call.user(), of: call.id("event"))
        return try await platform.events.event(call.id("event")).record
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let event = try await event(call)
        let page = try await platform.commitments.list(
            of: event.id,
            for: call.user(),
            call.page(limit: Self.entriesShown)
        )
        let raise = try await PaddleRaise(of: event.id, in: platform.services.database.snapshot())
        let presets = try await platform.commitments.levels(of: event.id, for: call.user())
        let levels = presets.isEmpty ? Set(page.items.map(\.commitment.amount)).sorted(by: >) : presets
        func level(_ amount: Int64) -> View.Level {
            let money = Money(amount, event.currency)
            return View.Level(value: MoneyText.plain(money), text: MoneyText.short(money))
        }
        let view = View(
            event: event.id.description,
            name: event.details.name,
            sign: MoneyText.sign(event.currency),
            promised: MoneyText.short(Money(raise.promised, event.currency)),
            result: call.request.isRead ? try await result(call, event) : "",
            hasLevel: call.form.text("amount") != nil,
            levels: levels.map(level),
            outlier: call.form.text("outlier").flatMap { Int64($0) }.map(level),
            entries: page.items.map { listed in
                View.Row(
                    id: listed.commitment.id.description,
                    paddle: listed.commitment.paddle,
                    who: listed.name ?? "No name",
                    amount: MoneyText.short(listed.money),
                    state: listed.balance.flatMap { $0.due == listed.commitment.amount ? nil : $0.label.state }
                )
            },
            more: call.next(page)
        )
        return .page("clerk", view, title: "Paddles: " + event.details.name)
    }

    /// Describes the outcome of the submission that redirected here.
    private func result(_ call: PageCall, _ event: Event) async throws -> String {
        if call.query["undone"] != nil { return "The entry is undone." }
        guard let number = (call.query["entered"] ?? call.query["known"]).flatMap({ Int64($0) }),
            let amount = call.form.text("amount").flatMap({ MoneyText.amount($0, in: event.currency) })
        else { return "" }
        let what =
            "\(number), \(try await name(ofPaddle: number, call)): \(MoneyText.short(Money(amount, event.currency)))"
        return what + (call.query["known"] == nil ? " entered." : " was already entered, and counts once.")
    }

    private func name(ofPaddle number: Int64, _ call: PageCall) async throws -> String {
        do {
            return try await platform.commitments.name(ofPaddle: number, at: call.id("event"), for: call.user())
                ?? "No name"
        } catch let error as DomainError where error.kind == .invalid {
            return "Nobody has this paddle"
        }
    }

    @Sendable private func showName(_ call: PageCall) async throws -> PageReply {
        let name = try await name(ofPaddle: call.query["paddle"].flatMap { Int64($0.trimmed) } ?? 0, call)
        return .other(.json(JSON.object([("name", .string(name))]), headers: [.cacheControl: "no-store"]))
    }

    @Sendable private func send(_ call: PageCall) async throws -> PageReply {
        let event = try await event(call)
        let page = "/events/\(event.id)/paddles?amount=\(URLText.encoded(call.form.text("amount") ?? ""))"
        return try await call.confirming("We are saving the entry") {
            guard let id = call.form.text("undo").flatMap({ CommitmentID($0) }) else {
                return .redirect(page + (try await enter(call, event)))
            }
            let key = try call.key(for: .undoCommitment.with(event.id).with(id), nil)
            _ = try await call.runIdempotent {
                try await platform.commitments.undo(
                    id,
                    at: event.id,
                    by: call.user(),
                    once: key,
                    answer: CommitmentSchemas.changed
                )
            }
            return .redirect(page + "&undone")
        }
    }

    /// Returns whether the clerk must confirm the level, which is neither preset nor recently used and may be a typo. A
    /// paddle number that was typed into the level's field must not reach the room's screen.
    private func isOutlier(_ amount: Int64, at event: Event, _ call: PageCall) async throws -> Bool {
        let presets = try await platform.commitments.levels(of: event.id, for: call.user())
        if presets.contains(amount) { return false }
        let recent = try await platform.commitments.list(
            of: event.id,
            for: call.user(),
            PageRequest(limit: Self.entriesShown)
        )
        .items.map(\.commitment.amount)
        if recent.contains(amount) { return false }
        let threshold = recent.max().map { 10 * $0 } ?? Self.firstOutlier * MoneyText.unit(event.currency)
        return !presets.isEmpty || amount >= threshold
    }

    /// - Returns: The query parameter with which the next page reports the entry.
    private func enter(_ call: PageCall, _ event: Event) async throws -> String {
        let (amount, paddle) = try call.read { form in
            if form.text("amount") == nil {
                form.refuse("amount", "Level", "Please enter the amount that is being asked for.")
            }
            let paddle = form.text("paddle").flatMap { Int64($0) } ?? 0
            if !Paddle.numbers.contains(paddle) {
                form.refuse("paddle", "Paddle", "Please enter the number on the paddle, in digits.")
            }
            return (form.amount("amount", "Level", in: event.currency) ?? 1, paddle)
        }
        let confirmed = call.form.text("confirmed").flatMap { MoneyText.amount($0, in: event.currency) }
        if confirmed != amount, try await isOutlier(amount, at: event, call) {
            var form = call.form
            form.put("\(amount)", for: "outlier")
            let level = MoneyText.short(Money(amount, event.currency))
            throw form.rejecting("amount", "Level", "\(level) is an unusual level. Correct it, or confirm it.")
        }
        let key = try call.key(
            for: .enterCommitment.with(event.id),
            choosing: .array([.integer(paddle), .integer(amount)])
        )
        let response = try await call.runIdempotent {
            try await platform.commitments.enter(
                paddle: paddle,
                amount: amount,
                at: event.id,
                by: call.user(),
                once: key,
                answer: CommitmentSchemas.entered
            )
        }
        return (response.status == 201 ? "&entered=" : "&known=") + "\(paddle)"
    }
}
