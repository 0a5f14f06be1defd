import Domain
import DomainHarness
import KVStore
import NIOConcurrencyHelpers
import Simulation

/// Attendees compete for few places while two organizers' clients change the capacity and the time, and remove and
/// invite a guest. A second meeting keeps getting new reminder times that are already due, and a third ends by itself.
///
/// The audit counts the attendees' records and the notifications, and compares them with the acknowledged requests.
final class MeetingsScenario: Scenario {
    private static let organizer = ScenarioWorld.organizer
    private static let drifter = MeetingInvitee.guest(email: "drifter@meetings.example", name: "Drifter")

    private struct Journal {
        var contested = MeetingID(1)
        var reminding = MeetingID(1)
        var ending = MeetingID(1)
        /// The last acknowledged answer of each attendee that is never removed.
        var answers: [AttendeeID: MeetingAnswer] = [:]
        /// The answers that were sent without a definite outcome. Each may take effect at any later time.
        var undecided: [AttendeeID: [MeetingAnswer]] = [:]
        /// The sequences that acknowledged moves produced.
        var moves: Set<UInt64> = []
        /// The first start of the contested meeting, in minutes since 1970. Each move adds one.
        var firstStart = 0
        var isReminderDue = false
    }

    private let journal = NIOLockedValueBox(Journal())

    init(seed: UInt64) {}

    // MARK: Clients

    func open(_ world: ScenarioWorld) async throws -> [ScenarioActor] {
        let users = world.payers.prefix(2).map { MeetingInvitee.user(username: "user\($0)") }
        let guest = MeetingInvitee.guest(email: "guest@meetings.example", name: "Guest")
        guard let contested = try await create("contested", inMinutes: 100_000, world),
            let reminding = try await create("reminding", inMinutes: 10_000, world),
            let ending = try await create("ending", inMinutes: 0, world),
            let attendees = try await invite(users + [guest], to: contested, world),
            try await invite([users[0]], to: reminding, world) != nil
        else { return [] }
        let start = try await world.client.attempt("reading a meeting") { node in
            try await node.registry[Meetings.self].view(as: .user(Self.organizer, of: contested)).meeting.start
        }
        guard let start else { return [] }
        journal.withLockedValue { journal in
            journal.firstStart = start.minutesSince1970
            journal.contested = contested
            journal.reminding = reminding
            journal.ending = ending
            for attendee in attendees { journal.answers[attendee] = .invited }
        }
        var actors: [ScenarioActor] = attendees.map { attendee in
            (1_200, { _ in try await self.answer(as: attendee, of: contested, world) })
        }
        let organize: ScenarioActor = (3_000, { _ in try await self.organize(contested, world) })
        actors += [organize, organize]
        actors.append((3_000, { _ in try await self.drift(in: contested, world) }))
        actors.append((3_000, { _ in try await self.remind(of: reminding, world) }))
        actors.append(
            (
                1_000,
                { _ in
                    let found = try await world.client.attempt("counting places") { node in
                        try await Self.overbooking(of: contested, node).map { [$0] } ?? []
                    }
                    if let violation = found?.first { world.cluster.fail(violation) }
                }
            )
        )
        return actors
    }

    private func create(_ name: String, inMinutes minutes: Int, _ world: ScenarioWorld) async throws -> MeetingID? {
        let id = try await world.client.create("meeting " + name) { node, key, respond in
            let now = try await node.database.snapshot().timestamp.instant
            let start = NamedTimeZone.utc.localTime(at: now).adding(minutes: minutes)
            var details = MeetingDetails(name: name, start: start, timeZone: "UTC")
            details.durationMinutes = 1
            details.capacity = 2
            details.reminderMinutes = nil
            let owner = Meetings.Owner.organization(.personal(Self.organizer))
            return try await node.registry[Meetings.self].create(details, for: owner, by: Self.organizer, once: key) {
                respond($0.meeting.id.rawValue)
            }
        }
        return id.map { MeetingID($0) }
    }

    private func invite(
        _ invitees: [MeetingInvitee],
        to id: MeetingID,
        _ world: ScenarioWorld
    ) async throws -> [AttendeeID]? {
        let seen = NIOLockedValueBox<[UInt64: [AttendeeID]]>([:])
        let first = try await world.client.create("invitations to meeting \(id)") { node, key, respond in
            try await node.registry[Meetings.self].invite(invitees, to: id, by: Self.organizer, once: key) { _, all in
                // Only one attempt commits, and the recorded response says which.
                seen.withLockedValue { $0[all[0].id.rawValue] = all.map(\.id) }
                return respond(all[0].id.rawValue)
            }
        }
        return first.flatMap { first in seen.withLockedValue { $0[first] } }
    }

    private func answer(as attendee: AttendeeID, of id: MeetingID, _ world: ScenarioWorld) async throws {
        let answer = world.client.pick([MeetingAnswer.accepted, .accepted, .rejected, .maybe]) ?? .accepted
        let isTaken = try await world.client.attempt("an answer") { [journal] node in
            journal.withLockedValue { $0.undecided[attendee, default: []].append(answer) }
            do {
                try await node.registry[Meetings.self].answer(
                    MeetingReply(answer: answer),
                    as: .attendee(attendee, of: id)
                )
                return true
            } catch let error as DomainError where error.code == "full" {
                return false
            }
        }
        guard let isTaken else { return }
        world.cluster.count(isTaken ? "meeting answers" : "meeting answers refused as full")
        journal.withLockedValue { journal in
            if let sent = journal.undecided[attendee]?.firstIndex(of: answer) {
                journal.undecided[attendee]?.remove(at: sent)
            }
            if isTaken { journal.answers[attendee] = answer }
        }
    }

    private func organize(_ id: MeetingID, _ world: ScenarioWorld) async throws {
        let isMove = world.cluster.draw(3) == 0
        let capacity = 1 + world.cluster.draw(3)
        let changed = try await world.client.attempt("changing a meeting") { node in
            try await Self.change(id, node) { details in
                if isMove { details.start = details.start.adding(minutes: 1) } else { details.capacity = capacity }
            }
        }
        guard let changed, isMove else { return }
        world.cluster.count("meetings moved")
        if !journal.withLockedValue({ $0.moves.insert(changed.sequence).inserted }) {
            world.cluster.fail("two moves of meeting \(id) have the sequence \(changed.sequence)")
        }
    }

    /// Invites a guest, who takes a place if one is left, and removes them again.
    private func drift(in id: MeetingID, _ world: ScenarioWorld) async throws {
        try await world.client.attempt("a guest who is removed") { node in
            let meetings = node.registry[Meetings.self]
            var attendee = AttendeeID(1)
            _ = try await meetings.invite([Self.drifter], to: id, by: Self.organizer, once: nil) { _, all in
                attendee = all[0].id
                return RecordedResponse(status: 200, content: [])
            }
            // No place may be left, or an earlier attempt may have removed the guest meanwhile.
            _ = try? await meetings.answer(MeetingReply(answer: .accepted), as: .attendee(attendee, of: id))
            try await meetings.remove(attendee, from: id, by: Self.organizer)
            return true
        }
    }

    private func remind(of id: MeetingID, _ world: ScenarioWorld) async throws {
        let minutes = 20_000 + world.cluster.draw(20_000)
        let changed = try await world.client.attempt("changing a reminder") { node in
            try await Self.change(id, node) { $0.reminderMinutes = minutes }
        }
        if changed != nil { journal.withLockedValue { $0.isReminderDue = true } }
    }

    private static func change(
        _ id: MeetingID,
        _ node: PaymentNode,
        _ edit: (inout MeetingDetails) -> Void
    ) async throws -> Meeting {
        let meetings = node.registry[Meetings.self]
        let seen = try await meetings.view(as: .user(organizer, of: id)).version
        return try await meetings.change(id, seen: seen, by: organizer, edit).meeting
    }

    // MARK: Audit

    func audit(_ node: PaymentNode, _ world: ScenarioWorld) async throws -> String? {
        let journal = journal.withLockedValue { $0 }
        let meetings = node.registry[Meetings.self]
        if let violation = try await Self.overbooking(of: journal.contested, node) { return violation }

        let (meeting, page) = try await meetings.attendees(of: journal.contested, for: Self.organizer, PageRequest())
        for (id, acknowledged) in journal.answers.sorted(by: { $0.key < $1.key }) {
            guard let stored = page.items.first(where: { $0.id == id })?.answer else { return "attendee \(id) is lost" }
            guard stored == acknowledged || journal.undecided[id]?.contains(stored) == true else {
                return "attendee \(id) was acknowledged as \(acknowledged.name), and has \(stored.name)"
            }
        }
        if let last = journal.moves.max(), meeting.timeSequence < last {
            return "a move of meeting \(meeting.id) is lost"
        }

        let inbox = node.registry[Notifications.self].inbox
        let notices = try await MoneyNode.everything { try await inbox.list(of: world.payers[0], $0) }
        func count(_ kind: String, of id: MeetingID) -> Int {
            notices.count { $0.kind == kind && $0.subject.id == id.rawValue }
        }
        let reminders = count("meeting-reminder", of: journal.reminding)
        guard reminders == 1 || (reminders == 0 && !journal.isReminderDue) else {
            return "one start of meeting \(journal.reminding) has \(reminders) reminders"
        }
        // A new capacity is announced too.
        let changes = notices.count {
            $0.kind == "meeting-changed" && $0.subject.id == meeting.id.rawValue && !$0.text.contains("places")
        }
        let moves = meeting.start.minutesSince1970 - journal.firstStart
        guard changes == moves else {
            return "meeting \(meeting.id) was moved \(moves) times, and an attendee was notified \(changes) times"
        }
        let status = try await meetings.view(as: .user(Self.organizer, of: journal.ending)).meeting.status
        return status == .ended ? nil : "meeting \(journal.ending) is over, and still \(status.name)"
    }

    /// Counts the accepted answers of one snapshot, without the service's counter.
    private static func overbooking(of id: MeetingID, _ node: PaymentNode) async throws -> String? {
        let (meeting, page) = try await node.registry[Meetings.self].attendees(of: id, for: organizer, PageRequest())
        let accepted = page.items.count { $0.answer == .accepted }
        let capacity = meeting.capacity ?? .max
        return accepted > capacity ? "meeting \(id) has \(accepted) accepted answers for \(capacity) places" : nil
    }
}
