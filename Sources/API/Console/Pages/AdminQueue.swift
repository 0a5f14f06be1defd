import APIOffice
import APISiteServices
import DomainSupport
import KVStore

/// A list of things that wait for an admin, with the page that deals with them.
struct AdminQueue: Sendable {
    struct Row: Sendable {
        let text: String
        let link: String
        let size: String
    }

    /// Counting stops here, because some lists read several records for each item.
    private static let countLimit = 20

    private let text: String
    let link: String
    private let count: @Sendable () async throws -> Int

    init<Item>(_ text: String, _ link: String, _ list: @escaping @Sendable (PageRequest) async throws -> Page<Item>) {
        self.text = text
        self.link = link
        let limit = Self.countLimit + 1
        count = {
            try await ListCursor(pageSize: limit) { try await list($0) }.page(PageRequest(limit: limit)).items.count
        }
    }

    /// - Parameter actor: Nil for an operator account without a user id, which can neither moderate nor handle cases.
    static func all(_ platform: Platform, _ payouts: OpenPayouts, for actor: Actor?) -> [AdminQueue] {
        let queues = [
            AdminQueue("Payouts to approve", "/console/payouts") { _ in
                try await payouts.list(.requested, of: platform.payouts, at: platform.services.now)
            },
            AdminQueue("Payouts to transfer", "/console/approved-payouts") { _ in
                try await payouts.list(.approved, of: platform.payouts, at: platform.services.now)
            },
            AdminQueue("Refunds owed", "/console/guest-refunds") { page in
                // Money that is only in dispute needs no action.
                try await page.select(where: { $0.money.amount > 0 }, in: RefundLiabilities(platform.services).all)
            },
            AdminQueue("Debts to settle", "/console/debts") { try await Debts(platform.services).all($0) },
            AdminQueue("Failed jobs", "/console/jobs") { try await platform.jobs.list(.dead, $0) },
        ]
        guard let actor else { return queues }
        return queues + [
            AdminQueue("Causes and events to approve", "/console/moderation?only=awaiting-approval") {
                try await platform.events.review($0, only: .awaitingApproval, under: platform.policy, actor)
            },
            AdminQueue("Unassigned support cases", "/support?view=unassigned") { page in
                var filter = SupportCaseFilter()
                filter.order = .deadline
                filter.assignee = .some(nil)
                return try await platform.supportCases.list(filter, for: actor, page)
            },
            AdminQueue("Held emails to support", "/support/held") {
                try await platform.supportInbound.held($0, for: actor)
            },
        ]
    }

    /// Returns a row for each queue that is not known to be empty. A queue that cannot be read has the size `Unknown`.
    static func rows(of queues: [AdminQueue]) async -> [Row] {
        await withTaskGroup(of: (Int, Row?).self) { group in
            for (index, queue) in queues.enumerated() { group.addTask { (index, await queue.row()) } }
            var rows = [Row?](repeating: nil, count: queues.count)
            for await (index, row) in group { rows[index] = row }
            return rows.compactMap(\.self)
        }
    }

    private func row() async -> Row? {
        guard let found = try? await count() else { return Row(text: text, link: link, size: "Unknown") }
        guard found > 0 else { return nil }
        return Row(text: text, link: link, size: found > Self.countLimit ? "More than \(Self.countLimit)" : "\(found)")
    }
}
