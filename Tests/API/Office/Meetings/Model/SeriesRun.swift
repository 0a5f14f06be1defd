import Domain
import HTTPTypes
import Raft
import TestAssertions
import Testing

@testable import APITestSupport

/// One seed: random steps that go to a site and to a ``SeriesModel``, with a comparison after each.
final class SeriesRun {
    enum Step: CaseIterable {
        case moveDate, editDate, writeMinutes, attachFile, cancelDate, restoreDate
        case editSeries, editFollowing, editRestOfPart, moveTimeOfDay, moveWeekday, cancelFollowing, cancelSeries
        /// Each of these comes after the cancellation of one date and the move of another.
        case changeRule, postponeInVain
        case invite, inviteToPart, remove, removeFromPart
        case answerDateByLink, answerAllByLink, answerDateByMail, answerAllByMail
        case passDate
    }

    struct Difference: Error, CustomStringConvertible { let description: String }

    struct Mailbox {
        var calendar = GuestCalendar()
        var readCount = 0
        var received: [SchedulingMessage] = []
        /// The path of the link in the latest invitation to each part.
        var links: [String: String] = [:]
    }

    static let guests = ["ann@example.org", "ben@example.org", "cem@example.org"]
    private static let stepCount = 42

    let site: MailScene
    let client: TestServer.Client
    let rhythm: Rhythm
    var model: SeriesModel
    var mailboxes: [String: Mailbox] = [:]
    private(set) var organizer: TestUser
    private(set) var organizersBrowser: Browser
    private(set) var log: [String] = []
    private(set) var taken: Set<Step> = []
    /// Grows with each step, which makes that step's texts and times unique.
    private(set) var number = 0
    private var random: SeededGenerator
    private var today: WallTime

    init(_ site: MailScene, _ client: TestServer.Client, seed: UInt64) async throws {
        let rhythm: Rhythm = (seed / 2).isMultiple(of: 2) ? .weekly : .monthly
        // The site's clock starts on Sunday, 15 June 2025.
        try await site.advance(seconds: Int64(rhythm.firstDay.day - WallTime("2025-06-15T12:00").day) * 86_400)
        let organizer = try await client.signedUp("olga", email: "olga@example.org")
        let start = WallTime("2025-10-14T10:00")
        let end = seed.isMultiple(of: 2) ? "COUNT=8" : "UNTIL=" + rhythm.until
        let members = [
            "name": "Board", "start": "\(start)", "timeZone": WallTime.zoneName,
            "recurrence": "\(rhythm.rule(from: start));\(end)",
        ]
        let id = try await client.post("/v1/meetings", strings: members, as: organizer).json["id"].string
        let slots = sequence(first: start) { rhythm.slot(after: $0) }.prefix(8)
        model = SeriesModel(id: try TestAssertions.require(id), slots: Array(slots))
        self.rhythm = rhythm
        today = rhythm.firstDay
        self.site = site
        self.client = client
        self.organizer = organizer
        organizersBrowser = Browser(client.client)
        random = SeededGenerator(seed: seed)
    }

    func run() async throws {
        try await signIn()
        try await take(.invite)
        let usual = Step.allCases.filter { $0 != .cancelSeries } + [.invite, .invite, .passDate]
        while number < Self.stepCount, !model.coming.isEmpty {
            let steps = usual.filter { $0 != .cancelFollowing || number > Self.stepCount / 2 }
            // Half of the steps are of a kind that this run still lacks.
            let lacking = steps.filter { !taken.contains($0) }
            let step = pick([lacking, steps]).flatMap { pick($0) } ?? .passDate
            if step == .changeRule || step == .postponeInVain {
                try await take(.cancelDate)
                try await take(.moveDate)
            }
            try await take(step)
        }
        try await compareAllPages()
        try await take(.cancelSeries)
        try await compareAllPages()
    }

    /// Pages are slow, so each step compares those of one reader.
    private func take(_ step: Step) async throws {
        number += 1
        log.append("\(number). \(step)")
        guard try await perform(step) else { return }
        taken.insert(step)
        // A `DTSTAMP` has whole seconds.
        try await site.advance(seconds: 2)
        for guest in Self.guests { try await compareCalendar(of: guest) }
        try await comparePages(of: number.isMultiple(of: 2) ? nil : pick(Self.guests))
    }

    /// Returns false if the series has nothing to which the step applies.
    private func perform(_ step: Step) async throws -> Bool {
        switch step {
        case .moveDate, .editDate, .cancelDate, .restoreDate: try await changeDate(step)
        case .writeMinutes, .attachFile: try await addNotes(step)
        case .editSeries: try await editSeries()
        case .editFollowing, .editRestOfPart, .moveTimeOfDay, .moveWeekday, .changeRule: try await changeFollowing(step)
        case .postponeInVain: try await postponeInVain()
        case .cancelFollowing, .cancelSeries: try await cancel(step)
        case .invite, .inviteToPart: try await invite(step)
        case .remove, .removeFromPart: try await remove(step)
        case .answerDateByLink, .answerAllByLink, .answerDateByMail, .answerAllByMail: try await answer(step)
        case .passDate: try await passDate()
        }
    }

    private func passDate() async throws -> Bool {
        let next = rhythm.stepDay(after: today)
        try await site.advance(seconds: Int64(next.day - today.day) * 86_400)
        today = next
        model.advance(to: today)
        try await signIn()
        return true
    }

    private func signIn() async throws {
        organizer = try await client.again(organizer.username, id: organizer.id)
        organizersBrowser = Browser(client.client)
        let form = try await organizersBrowser.open("/sign-in").form()
        _ = try await organizersBrowser.send(form, ["username": organizer.username, "password": organizer.password])
    }

    // MARK: Helpers of the steps

    func pick<Element>(_ choices: [Element]) -> Element? {
        choices.isEmpty ? nil : choices[Int(random.next() % UInt64(choices.count))]
    }

    /// Returns a text that ``DatePage`` finds by its tilde.
    func marker(_ kind: String) -> String { "~\(kind)\(number)" }

    func note(_ line: String) { log.append("    " + line) }

    /// Sends the organizer's request for a path below a part, whose status must be in `statuses`.
    @discardableResult
    func send(
        _ method: HTTPRequest.Method,
        _ part: String,
        _ path: String,
        _ members: String? = nil,
        expecting statuses: ClosedRange<Int> = 200...299
    ) async throws -> APIResponse {
        note("\(method) \(part)\(path) \(members ?? "")")
        let base = "/v1/meetings/" + part
        let tag = try await client.send(.get, base, as: organizer).headers[.eTag]
        let body = members.map { "{\($0)}" }
        let response = try await client.send(method, base + path, as: organizer, ifMatch: tag, body: body)
        guard statuses.contains(Int(response.status)) else { throw Difference(description: response.text) }
        return response
    }

    func require<Value: Equatable>(_ found: Value, _ expected: Value, _ subject: @autoclosure () -> String) throws {
        if found != expected { throw Difference(description: "\(subject()): \(found), but the model has \(expected)") }
    }
}
