import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainSupport
import KVStore

/// One case: its conversation, live updates and history. Its requester and the agents can read it, but only agents see
/// internal notes and the history. `SupportCasePages+Forms.swift` handles its forms.
struct SupportCasePages: SimplePageGroup {
    /// The latest messages that the page shows, and the most that it shows on request.
    private static let shownMessages = (usual: 50, all: 2_000)
    /// Live updates stop at this size, well below what a feed buffers. The page then offers a reload.
    private static let maxLiveBytes = 100 << 10
    private static let maxStreamDuration = Duration.minutes(15)

    let platform: Platform
    var cases: SupportCases { platform.supportCases }

    var routes: [PageRoute] {
        [
            PageRoute(
                "/support/cases/{case}",
                for: .users,
                performing: [
                    .patch("/v1/support/cases/{case}"), .delete("/v1/support/cases/{case}"), .postCaseMessage,
                    .mergeCase, .rateCase, .put("/v1/support/cases/{case}/requester"),
                    .post("/v1/support/cases/{case}/claim"), .post("/v1/support/cases/{case}/wait"),
                    .post("/v1/support/cases/{case}/close"), .post("/v1/support/cases/{case}/reopen"),
                ],
                show: show,
                send: send
            ).acceptingFiles(
                platform.attachments
            ),
            PageRoute("/support/cases/{case}/live", for: .users, show: live),
            PageRoute("/support/cases/{case}/history", for: .users, show: showHistory),
        ]
    }

    // MARK: The case

    /// The parts that change while the page is open.
    private struct State: Sendable {
        struct Button: Sendable {
            let step: String
            let text: String
        }

        let form: Form
        let row: SupportCaseRow
        /// The page of the case that this case was merged into.
        let target: String?
        let buttons: [Button]
        let isRatable: Bool
        let score: String?
        let comment: String?
    }

    private struct Conversation: Sendable {
        var messages: [SupportMessageRow] = []
        /// The page to reload, if the messages are incomplete.
        var reload: String?
    }

    private struct View: Sendable {
        let heading: String
        let now: State
        let earlier: String?
        let conversation: Conversation
        let isWritable: Bool
        let isChat: Bool
        let desk: SupportDeskView?
    }

    @Sendable func show(_ call: PageCall) async throws -> PageReply {
        let actor = try call.actor()
        let reader = try await cases.read(call.id("case"), for: actor)
        let found = reader.record
        let limit = call.query["all"] == nil ? Self.shownMessages.usual : Self.shownMessages.all
        let end = call.query["before"].flatMap { UInt32($0) }.map { Int($0) } ?? .max
        let (messages, last, omitted) = try await Self.latestMessages(limit, amongFirst: end, reader)
        let earlier = found.id.page + (call.query["all"] == nil ? "?all=1" : "?all=1&before=\(omitted)")
        var form = call.form
        let desk = reader.role == .agent ? try await SupportDeskView(reader, actor, &form, platform) : nil
        let view = View(
            heading: found.subject,
            now: try await Self.state(reader, viewer: actor.user, form),
            earlier: omitted > 0 ? earlier : nil,
            conversation: Conversation(messages: try await SupportMessageRow.rows(messages, reader)),
            isWritable: found.status != .archived && found.mergedInto == nil,
            isChat: { if case .chat = found.requester { true } else { false } }(),
            desk: desk
        )
        let feed =
            "\(found.id.page)/live?after=\(Base64.encodeForAddresses(last))&merged=\(found.sources.count)"
            + "&seen=\(reader.stored.version.rawValue)"
        return .page("support-case", view, title: tr("\(found.subject) (case \(found.number))"), form: form, feed: feed)
    }

    /// - Returns: The messages, the cursor after the case's last message, and the number of earlier ones.
    private static func latestMessages(
        _ limit: Int,
        amongFirst end: Int,
        _ reader: SupportCaseReader
    ) async throws -> ([SupportMessage], [UInt8], Int) {
        var messages = [SupportMessage]()
        var last = [UInt8]()
        var count = 0
        var cursor = ListCursor(pageSize: 200, reader.messages)
        while let page = try await cursor.nextPage() {
            let included = page.items.prefix(end - count)
            messages = Array((messages + included).suffix(limit))
            count += included.count
            last = page.places.last ?? last
        }
        return (messages, last, count - messages.count)
    }

    private static func state(_ reader: SupportCaseReader, viewer: UserID, _ form: Form) async throws -> State {
        let found = reader.record
        let isAgent = reader.role == .agent
        let offered: [(SupportCases.Step, String, Bool)] = [
            (.claim, "Take the case", isAgent && found.status.isActive && found.assignee == nil),
            (.wait, "Wait for the requester", isAgent && found.status == .open),
            (.reopen, tr("Reopen the case"), found.mergedInto == nil && found.status == .closed),
            (.reopen, "Stop waiting", isAgent && found.status == .pending),
            (.close, tr("Close the case"), found.status.isActive),
        ]
        return State(
            form: form,
            row: try await SupportListPages.rows([found], as: reader.role, viewer: viewer, reader.snapshot)[0],
            target: found.mergedInto?.page,
            buttons: offered.filter(\.2).map { State.Button(step: $0.0.rawValue, text: $0.1) },
            isRatable: !isAgent && !found.status.isActive && found.rating == nil && found.mergedInto == nil,
            score: found.rating.map { String($0.score) },
            comment: found.rating?.comment
        )
    }

    // MARK: Live updates

    /// Streams the state, and all messages after those that the page was rendered with. A reconnecting browser gets
    /// them all again, so it misses nothing.
    @Sendable private func live(_ call: PageCall) async throws -> PageReply {
        let id: SupportCaseID = try call.id("case")
        let actor: Actor = try call.actor()
        _ = try await cases.read(id, for: actor)
        let after = call.query["after"].flatMap { Base64.decodeForAddresses(String($0.prefix(64))) }
        let merged = call.query["merged"].flatMap { Int($0) } ?? 0
        return .feed(
            Feed { client in
                let end = ContinuousClock.now + Self.maxStreamDuration
                var sent: [String: String] = [:]
                while !Task.isCancelled, ContinuousClock.now < end {
                    let reader = try await cases.read(id, for: actor)
                    let state = try await Self.state(reader, viewer: actor.user, call.form)
                    var parts = [
                        ("state", PageTemplates.render("support-state", state)),
                        ("messages", try await Self.liveMessages(reader, after: after, merged: merged)),
                    ]
                    // Replacing the forms for nothing would discard a rating that is being typed.
                    if call.query["seen"] != "\(reader.stored.version.rawValue)" {
                        parts.append(("steps", PageTemplates.render("support-steps", state)))
                    }
                    for (name, markup) in parts where sent.updateValue(markup, forKey: name) != markup {
                        try client.send(markup, as: .text, id: "\(reader.stored.version.rawValue)", event: name)
                    }
                    try await client.pace()
                    try await cases.waitForChange(after: reader, wait: .seconds(30))
                }
            }
        )
    }

    /// - Parameter merged: The number of merged cases when the page was rendered. More bring earlier messages.
    private static func liveMessages(_ reader: SupportCaseReader, after: [UInt8]?, merged: Int) async throws -> String {
        let page = try await reader.messages(PageRequest(limit: 200, after: after))
        let isComplete = page.next == nil && merged == reader.record.sources.count
        let conversation = Conversation(
            messages: try await SupportMessageRow.rows(page.items, reader),
            reload: isComplete ? nil : reader.record.id.page
        )
        let markup = PageTemplates.render("support-messages", conversation)
        if markup.utf8.count <= maxLiveBytes { return markup }
        return PageTemplates.render("support-messages", Conversation(reload: reader.record.id.page))
    }

    // MARK: History

    private struct HistoryView: Sendable {
        struct Row: Sendable {
            let what: String
            let who: String?
            let changes: String
            let status: String
            let at: Moment
        }

        let heading: String
        let back: String
        let entries: [Row]
        let more: String?
    }

    @Sendable private func showHistory(_ call: PageCall) async throws -> PageReply {
        let reader = try await cases.read(call.id("case"), for: call.actor())
        let page = try await reader.history(call.page(limit: 200))
        let assignees = page.items.flatMap(\.changes).filter { $0.field == "assigneeId" }
        let people = page.items.map(\.actor) + assignees.map { $0.value.flatMap { UserID($0) } }
        let names = try await SupportNames(people, reader.snapshot)
        let rows = page.items.map { entry in
            HistoryView.Row(
                what: Self.words(for: entry.event),
                who: entry.actor.map { names[$0]?.profile.name ?? "An operator or a former user" },
                changes: entry.changes.compactMap { Self.words(for: $0, names) }.joined(separator: ", "),
                status: entry.status.name,
                at: Moment(entry.at, now: reader.snapshot.timestamp.instant)
            )
        }
        let found = reader.record
        let view = HistoryView(heading: found.subject, back: found.id.page, entries: rows, more: call.next(page))
        return .page("support-history", view, title: "History of case \(found.number)")
    }

    private static func words(for event: SupportCase.Event) -> String {
        switch event {
        case .created: "Raised"
        case .claimed: "Taken"
        case .edited: "Changed"
        case .answered: "Answer"
        case .replied: "Message from the requester"
        case .noted: "Internal note"
        case .waiting: "Set to wait for the requester"
        case .reopened: "Reopened"
        case .closed: "Closed"
        case .merged: "Merged into another case"
        case .absorbed: "Another case was merged into this one"
        case .expired: "Closed without a reply"
        case .archived: "Archived"
        case .overdue: "Target missed"
        case .rated: "Rated"
        case .erased: "Erased"
        case .undelivered: "An answer was not delivered"
        }
    }

    private static func words(for change: SupportHistoryEntry.Change, _ names: SupportNames) -> String? {
        switch change.field {
        case "assigneeId": change.value.map { "assigned to " + names.agent(UserID($0)) } ?? "assigned to nobody"
        case "requesterId": "another requester"
        case "target": change.value == "answerDue" ? "first answer" : "closing"
        case "category", "priority", "team", "score": "\(change.field): \(change.value ?? "none")"
        default: nil
        }
    }
}
