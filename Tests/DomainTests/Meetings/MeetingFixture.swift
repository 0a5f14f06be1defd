import Domain
import DomainHarness
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainMeetings
@testable import DomainNotifications

/// The meetings service on a model store whose clock starts at midnight UTC on Monday, 1 March 2027. Facts are collected
/// instead of being turned into notifications.
struct MeetingFixture: DomainFixture {
    let model: ModelBackend
    let registry: ServiceRegistry
    let meetings: Meetings
    let ada: UserID
    let berta: UserID
    let carl: UserID
    let workers: JobWorkers
    private let collected = NIOLockedValueBox<[MeetingFact]>([])

    /// Runs a script, and then verifies the store.
    static func run(_ script: (MeetingFixture) async throws -> Void) async throws {
        let world = try await MeetingFixture()
        try await script(world)
        try await world.verify()
    }

    init() async throws {
        model = ModelBackend(startMilliseconds: Self.instant("2027-03-01T00:00").milliseconds)
        let services = Services(database: Database(model), ids: CountingIDs())
        registry = ServiceRegistry(testing: services)
        meetings = registry[Meetings.self]
        let collector = JobHandler.commit(MeetingFact.self) { [collected] fact, _ in
            collected.withLockedValue { $0.append(fact) }
            return { _ in }
        }
        workers = JobWorkers(
            services,
            JobHandlers([
                meetings.timerHandler, meetings.copyHandler, GuestErasure.handler(meetings),
                RoleChanged.handler(), RightsSweep.handler(registry), collector,
            ]),
            .init(sleep: { _ in })
        )
        ada = try await registry.signUp("ada")
        berta = try await registry.signUp("berta")
        carl = try await registry.signUp("carl")
    }

    var services: Services { registry.services }

    static func local(_ text: String) -> LocalDateTime { LocalDateTime(text) ?? LocalDateTime(minutesSince1970: 0) }

    static func instant(_ text: String) -> Instant { NamedTimeZone.utc.instant(of: local(text)) }

    static func respond(_: MeetingView) -> RecordedResponse { RecordedResponse(status: 200, content: []) }

    // MARK: Time

    /// Advances the clock to a time in UTC, and runs the jobs that are due.
    func advance(to time: String) async throws {
        try await runJobs(after: Self.instant(time).duration(since: model.estimatedNow.instant))
    }

    /// Returns the facts that were written since the last call.
    func facts() async throws -> [MeetingFact.Change] {
        try await runJobs()
        return collected.withLockedValue { facts in
            defer { facts = [] }
            return facts.sorted { $0.number < $1.number }.map(\.change)
        }
    }

    // MARK: Requests of the organizer, who is Ada

    func create(
        _ start: String = "2027-03-09T10:00",
        _ rule: String? = nil,
        for owner: Meetings.Owner? = nil,
        _ edit: (inout MeetingDetails) -> Void = { _ in }
    ) async throws -> MeetingID {
        var details = MeetingDetails(name: "Board", start: Self.local(start), timeZone: "Europe/Berlin")
        details.recurrence = try rule.map { try RecurrenceRule(parsing: $0) }
        edit(&details)
        var id = MeetingID(1)
        _ = try await meetings.create(details, for: owner ?? .organization(.personal(ada)), by: ada, once: nil) {
            id = $0.meeting.id
            return Self.respond($0)
        }
        return id
    }

    func view(_ id: MeetingID) async throws -> MeetingView { try await meetings.view(as: .user(ada, of: id)) }

    @discardableResult func change(_ id: MeetingID, _ edit: (inout MeetingDetails) -> Void) async throws -> Meeting {
        try await meetings.change(id, seen: view(id).version, by: ada, scope: .part, edit).meeting
    }

    @discardableResult func change(
        _ occurrence: String,
        of id: MeetingID,
        _ edit: (inout OccurrenceDetails) -> Void
    ) async throws -> Meeting {
        try await meetings.change(Self.local(occurrence), of: id, seen: view(id).version, by: ada, edit).meeting.meeting
    }

    /// Changes an occurrence and those that follow it, and returns the part that has them.
    func split(_ id: MeetingID, at occurrence: String, _ edit: (inout MeetingDetails) -> Void) async throws -> MeetingID
    {
        try await meetings.change(from: Self.local(occurrence), of: id, seen: nil, by: ada, scope: .part, edit).meeting
            .id
    }

    func upload() async throws -> AttachmentID {
        var id = AttachmentID(1)
        let file = FileUpload(name: "paper.txt", mediaType: nil, content: [65])
        _ = try await registry[Attachments.self].upload(file, by: ada, once: nil) {
            id = $0.id
            return RecordedResponse(status: 201, content: [])
        }
        return id
    }

    func dates(of id: MeetingID) async throws -> [OccurrenceView] {
        try await meetings.occurrences(as: .user(ada, of: id), from: nil, to: nil, PageRequest()).items
    }

    func take(_ step: Meeting.Step, of id: MeetingID) async throws {
        _ = try await meetings.take(step, of: id, by: ada, scope: .part, once: nil, answer: Self.respond)
    }

    /// Invites users by name, and guests by address.
    @discardableResult func invite(
        _ names: [String],
        to id: MeetingID,
        scope: MeetingScope = .part
    ) async throws -> [AttendeeID] {
        let invitees = names.map {
            $0.contains("@") ? MeetingInvitee.guest(email: $0, name: "Guest") : .user(username: $0)
        }
        var ids: [AttendeeID] = []
        _ = try await meetings.invite(invitees, to: id, by: ada, scope: scope, once: nil) { _, attendees in
            ids = attendees.map(\.id)
            return RecordedResponse(status: 200, content: [])
        }
        return ids
    }

    func attendees(of id: MeetingID) async throws -> [MeetingAttendee] {
        try await meetings.attendees(of: id, for: ada, PageRequest(limit: 1_000)).page.items
    }

    /// Returns the starts of the occurrences in UTC, with an `x` after those that are cancelled.
    func starts(of id: MeetingID, pageSize: Int = 100) async throws -> [String] {
        var all: [String] = []
        var after: [UInt8]? = nil
        repeat {
            let request = PageRequest(limit: pageSize, after: after)
            let page = try await meetings.occurrences(as: .user(ada, of: id), from: nil, to: nil, request)
            all += page.items.map(\.occurrence).map {
                $0.startsAt.description.dropFirst(5).prefix(11) + ($0.isCancelled ? "x" : "")
            }
            after = page.next
        } while after != nil
        return all
    }

    // MARK: Requests of attendees

    @discardableResult func answer(
        _ answer: MeetingAnswer,
        _ id: MeetingID,
        as user: UserID,
        on occurrence: String? = nil,
        sequence: UInt64? = nil
    ) async throws -> MeetingView {
        let reply = MeetingReply(answer: answer, occurrence: occurrence.map(Self.local), sequence: sequence)
        return try await meetings.answer(reply, as: .user(user, of: id), scope: .part)
    }

    /// Returns a user's answer for each occurrence, or `invited` if it is outdated.
    func answers(of user: UserID, in id: MeetingID) async throws -> [MeetingAnswer] {
        let view = try await meetings.view(as: .user(user, of: id))
        return try await dates(of: id).compactMap {
            view.attendee?.currentAnswer(for: $0.occurrence.occurrence, in: view.meeting)
        }
    }

    func rate(_ rating: Int, _ id: MeetingID, as user: UserID, on occurrence: String? = nil) async throws {
        let comment = "Comment \(rating)"
        try await meetings.giveFeedback(
            rating: rating,
            comment: comment,
            on: occurrence.map(Self.local),
            as: .user(user, of: id)
        )
    }
}
