import Domain
import DomainHarness
import KVStore
import Simulation

/// Compares the days and the dashboard with the ledger and the tickets of the same snapshot, while other clients move
/// money, two nodes run the backfill, and counters are stored concurrently.
struct AnalyticsScenario: Scenario {
    init(seed: UInt64) {}

    func open(_ world: ScenarioWorld) async throws -> [ScenarioActor] {
        let client = world.client
        let cluster = world.cluster
        let maintain: ScenarioActor = (
            1_500,
            { _ in
                guard let event = client.pick(world.sales)?.event else { return }
                try await client.attempt("a step of the backfill") { node in
                    var backfills = Self.backfills(node)
                    return try await Self.step(&backfills)
                }
                try await client.attempt("storing counters") { try await $0.analytics.storeCounters(of: event) }
            }
        )
        let compare: ScenarioActor = (
            3_000,
            { _ in
                guard let sale = client.pick(world.sales) else { return }
                let violations = try await client.attempt("the analytics") { node in
                    try await Self.violation(of: sale.event, node).map { [$0] } ?? []
                }
                if violations != nil { cluster.count("analytics compared") }
                if let violation = violations?.first { cluster.fail(violation) }
            }
        )
        return [maintain, maintain, compare]
    }

    func audit(_ node: PaymentNode, _ world: ScenarioWorld) async throws -> String? {
        var backfills = Self.backfills(node)
        while try await !Self.step(&backfills) {}
        for sale in world.sales {
            if let violation = try await Self.violation(of: sale.event, node) { return violation }
        }
        return nil
    }

    private static func backfills(_ node: PaymentNode) -> Backfills {
        Backfills(
            node.database,
            capabilities: [EventsCapability.self, TicketsCapability.self, AnalyticsCapability.self]
        )
    }

    /// Throws the store's own error, by which the client tells an outage from a defect.
    private static func step(_ backfills: inout Backfills) async throws -> Bool {
        do { return try await backfills.step() } catch let error as BackfillError { throw error.cause }
    }

    private static func violation(of event: EventID, _ node: PaymentNode) async throws -> String? {
        let activity = try await node.analytics.activity(of: event, for: ScenarioWorld.organizer)
        let days = activity.days.reduce(into: Totals(used: activity.used)) { sum, day in
            sum.gifts += day.gifts
            sum.raised += day.raised.amount
            sum.sold += day.tickets
            sum.sales += day.sales.amount
        }
        let expected = try await Totals(of: event, at: activity.at, node)
        guard days == expected else { return "the days of event \(event) add up to \(days), not \(expected)" }

        let organizer = ScenarioWorld.organizer
        let dashboard = try await node.analytics.dashboard(of: .personal(organizer), for: organizer)
        guard let row = dashboard.events.first(where: { $0.id == event }) else {
            return "the dashboard lacks event \(event)"
        }
        let then = try await Totals(of: event, at: dashboard.at, node)
        let shown = Totals(
            gifts: row.gifts,
            raised: row.raised.amount,
            sold: row.sold,
            used: row.used,
            sales: then.sales
        )
        return shown == then ? nil : "the dashboard shows \(shown) for event \(event), not \(then)"
    }
}

private struct Totals: Equatable {
    var gifts: Int64 = 0
    var raised: Int64 = 0
    var sold: Int64 = 0
    var used: Int64 = 0
    var sales: Int64 = 0
}

extension Totals {
    /// Reads the balances and the tickets, and neither the histories nor the counters of analytics.
    fileprivate init(of event: EventID, at timestamp: Timestamp, _ node: PaymentNode) async throws {
        let snapshot = try await node.database.snapshot(at: timestamp)
        let totals = try await node.registry[Causes.self].totals(of: event, at: timestamp)
        let uses: [EventFunds.Use] = [.paidOut, .debtSettled]
        let spent = try await snapshot.counters(uses.map { EventFunds.spent($0, from: .sales, of: event) })
        let balance = try await snapshot.balance(of: .eventSales(event), PaymentNode.currency)
        var tickets: [Ticket] = []
        try await snapshot.allTickets(of: event).forEachPage { tickets += $0.map(\.record) }
        self.init(
            gifts: totals.count,
            raised: totals.raised.amount,
            sold: Int64(tickets.count { $0.use != nil || ($0.status != .refunded && $0.status != .cancelled) }),
            used: Int64(tickets.count { $0.use != nil }),
            sales: spent.reduce(balance, +)
        )
    }
}

extension PaymentNode {
    fileprivate var analytics: Analytics { registry[Analytics.self] }
}
