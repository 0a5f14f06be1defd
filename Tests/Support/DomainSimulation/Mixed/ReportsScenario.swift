import Domain
import DomainHarness
import KVStore
import NIOConcurrencyHelpers
import Simulation

/// Requests reports of gifts while money moves and nodes fail, and has a schedule catch up across the end of summer time.
///
/// Each file is compared with the ledger as it was at the report's timestamp. Slots and their periods are compared with
/// constants, and notifications are counted in the recipients' inboxes.
final class ReportsScenario: Scenario {
    private struct State {
        var requests = 0
        var accepted: [ReportID] = []
        var schedule: ReportScheduleID?
    }

    private static let organizer = ScenarioWorld.organizer
    private static let maxRequests = 4
    private static let query = "select id, eventId, amount, returned from gifts"
    /// Berlin has 02:30 twice on the 25th, and that day has 25 hours.
    private static let slots = ["2026-10-24T02:30", "2026-10-25T02:30", "2026-10-26T02:30"]
    private static let midnights = ["22T22", "23T22", "24T22", "25T23"].map { Instant(rfc3339: "2026-10-\($0):00:00Z") }

    private let state = NIOLockedValueBox(State())

    init(seed: UInt64) {}

    func open(_ world: ScenarioWorld) async throws -> [ScenarioActor] {
        guard let organization = try await createOrganization(world) else { return [] }
        return [
            (2_500, { try await self.request($0, world) }),
            (3_000, { _ in try await self.createSchedule(of: organization, world) }),
        ]
    }

    private static func recipients(_ world: ScenarioWorld) -> [UserID] { Array(world.payers.prefix(2)) }

    private func createOrganization(_ world: ScenarioWorld) async throws -> OrganizationID? {
        let actor = Actor(user: Self.organizer, roles: .donor)
        let id = try await world.client.create("the organization of reports") { node, key, respond in
            try await Organizations(node.registry.services).create(name: "Reports", actor, once: key) {
                respond($0.id.rawValue)
            }
        }
        guard let organization = id.map({ OrganizationID($0) }) else { return nil }
        for user in Self.recipients(world) {
            var membership: Membership?
            while membership == nil {
                membership = try await world.client.attempt("a recipient's membership") { node in
                    try await Organizations(node.registry.services).setRole(.member, of: user, in: organization, actor)
                }
            }
        }
        return organization
    }

    // MARK: Clients

    private func request(_ name: String, _ world: ScenarioWorld) async throws {
        let count = state.withLockedValue { state in
            state.requests += 1
            return state.requests
        }
        guard count <= Self.maxRequests else { return }
        let id = try await world.client.send("reports", name, as: Self.organizer) { node, key, respond in
            try await node.registry[Reports.self].request(
                .init(.query(Self.query), .csv),
                by: Self.organizer,
                once: key
            ) {
                respond($0.id.rawValue)
            }
        }
        if let id { state.withLockedValue { $0.accepted.append(ReportID(id)) } }
    }

    /// Repeats one request until it is answered.
    private func createSchedule(of organization: OrganizationID, _ world: ScenarioWorld) async throws {
        guard state.withLockedValue({ $0.schedule == nil }), let start = LocalDateTime(Self.slots[0]) else { return }
        let id = try await world.client.send("report schedules", "daily", as: Self.organizer) { node, key, respond in
            var draft = ReportSchedules.Draft(
                .builtIn(.donations),
                .csv,
                start: start,
                timeZone: "Europe/Berlin",
                recurrence: "FREQ=DAILY;COUNT=\(Self.slots.count)",
                period: .day
            )
            draft.organization = organization
            draft.recipients = Self.recipients(world)
            draft.backdatedTo = Self.midnights[0]
            return try await node.registry[ReportSchedules.self].create(draft, by: Self.organizer, once: key) {
                respond($0.id.rawValue)
            }
        }
        state.withLockedValue { $0.schedule = id.map { ReportScheduleID($0) } }
    }

    // MARK: Audit

    func audit(_ node: PaymentNode, _ world: ScenarioWorld) async throws -> String? {
        let service = node.registry[Reports.self]
        let known = state.withLockedValue { $0 }
        let requested = try await service.list(of: nil, for: Self.organizer, PageRequest()).items.map(\.record)
        guard Set(known.accepted).isSubset(of: requested.map(\.id)), requested.count <= Self.maxRequests else {
            return "the reports are \(requested.map(\.id)), but \(known.accepted) were accepted"
        }
        for report in requested {
            if let violation = try await check(report, node, world) { return "report \(report.id) \(violation)" }
        }
        if let violation = try await check(inboxOf: Self.organizer, requested, node) { return violation }

        guard let schedule = known.schedule else { return nil }
        let page = try await service.list(of: nil, schedule: schedule, for: Self.organizer, PageRequest())
        let scheduled = Array(page.items.map(\.record).reversed())
        guard scheduled.map({ $0.slot?.description }) == Self.slots else {
            return "the schedule has the slots \(scheduled.compactMap(\.slot))"
        }
        guard scheduled.map(\.from) == Array(Self.midnights.dropLast()),
            scheduled.map(\.to) == Array(Self.midnights.dropFirst())
        else { return "the slots cover \(scheduled.map(\.periodText))" }
        if let late = scheduled.first(where: { $0.status != .ready }) {
            return "report \(late.id) is \(late.status.name)"
        }
        for user in Self.recipients(world) {
            if let violation = try await check(inboxOf: user, scheduled, node) { return violation }
        }
        return nil
    }

    private func check(inboxOf user: UserID, _ reports: [Report], _ node: PaymentNode) async throws -> String? {
        let inbox = try await node.database.snapshot().allRecords(
            Notification.self,
            under: Table.notifications.rows(of: user)
        )
        let found = inbox.map(\.record.subject).filter { $0.type == "report" }.map { ReportID($0.id) }.sorted()
        return found == reports.map(\.id).sorted()
            ? nil : "user \(user) was notified of \(found), not \(reports.map(\.id))"
    }

    private func check(_ report: Report, _ node: PaymentNode, _ world: ScenarioWorld) async throws -> String? {
        guard report.status == .ready, let at = report.at else {
            return "is \(report.status.name) \(report.reason ?? "")"
        }
        let file = try await node.registry[Reports.self].file(of: report.id, for: Self.organizer)
        var bytes: [UInt8] = []
        for number in 0..<report.progress.parts { bytes += try await file.part(number) }
        let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\r\n")
        guard lines.first == "\u{FEFF}id,eventId,amount,returned" else { return "has no header" }
        let rows = lines.dropFirst().map { $0.split(separator: ",").compactMap { Int64($0.filter { $0 != "." }) } }
        guard rows.allSatisfy({ $0.count == 4 }), Set(rows).count == rows.count, rows.count == report.progress.rows
        else {
            return "has broken, repeated or uncounted rows"
        }
        for event in world.sales.map(\.event) {
            let own = rows.filter { $0[1] == Int64(event.rawValue) }
            let amounts = own.map { $0[2] }.sorted()
            let posted = try await gifts(to: event, postedBy: at, node)
            guard amounts == posted else { return "has the gifts \(amounts), not \(posted), for \(event)" }
            do {
                let raised = own.reduce(0) { $0 + $1[2] - $1[3] }
                let expected = try await node.registry[Causes.self].totals(of: event, at: at).raised.amount
                guard raised == expected else { return "has raised \(raised), not \(expected), for \(event)" }
            } catch TransactionError.snapshotTooOld {
                // Counters have no history beyond the store's retention.
            }
        }
        return nil
    }

    /// Returns the amounts of the gifts that the ledger had posted by a timestamp, in ascending order. Its entries keep
    /// their commit timestamps, so this needs no old snapshot.
    private func gifts(to event: EventID, postedBy at: Timestamp, _ node: PaymentNode) async throws -> [Int64] {
        let snapshot = try await node.database.snapshot()
        var amounts: [Int64] = []
        for home in try await snapshot.homes(of: event).all {
            let history = LedgerKeys.entries(of: .cause(event), in: home)
            for entry in try await snapshot.allRecords(LedgerEntry.self, under: history)
            where entry.record.kind == .donation && entry.record.postedAt ?? entry.version <= at {
                amounts.append(entry.record.money.amount)
            }
        }
        return amounts.sorted()
    }
}
