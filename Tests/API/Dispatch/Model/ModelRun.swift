import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import PaymentSandbox
import Testing

@testable import APIRequestHandling
@testable import APISiteServices
@testable import APIStore
@testable import APITestSupport
@testable import DomainCore

/// One seed: takes random steps through the API and in the model, and collects their differences.
///
/// A step changes the model first, and then sends its request. The jobs run after each request, and every inbox is then
/// compared. Nothing but ids, codes and the date flows from the product into the model.
final class ModelRun {
    struct UnexpectedResponse: Error, CustomStringConvertible { let description: String }

    typealias Step = (weight: Int, take: () async throws -> Void)

    private static let stepsPerMonth = 16

    let api: DispatchScene
    let sandbox: SandboxWorld
    let dice: Dice
    let site = ModelSite()
    var requesters: [ModelPerson] = []
    /// Each person's newest notification at the last comparison.
    var lastNotices: [String: NotificationID] = [:]
    /// The export of each closed month, by its path.
    var closedMonths: [String: String] = [:]
    private(set) var differences: [String] = []
    private(set) var log: [String] = []
    private let seed: UInt64

    init(_ api: DispatchScene, _ sandbox: SandboxWorld, seed: UInt64) {
        self.api = api
        self.sandbox = sandbox
        self.seed = seed
        dice = Dice(seed: seed)
    }

    var platform: Platform { api.server.platform }
    var now: Instant { api.server.backend.estimatedNow.instant }
    var gatewayTime: Int64 { Int64(now.milliseconds) }

    /// A third of the seeds run on a charity's own site, a third on a platform, and a third change in between.
    func run() async throws {
        try await open()
        if seed % 3 == 1 { try await giveSiteToCharity() }
        try await takeSteps()
        try await compareFigures()
        try await closeMonth()
        if seed % 3 == 2 {
            site.events.insert(.siteGivenToCharity)
            try await giveSiteToCharity()
        }
        try await takeSteps()
        try await compareFigures()
    }

    private func takeSteps() async throws {
        for _ in 0..<Self.stepsPerMonth {
            let steps = [(8, visit)] + paymentSteps + reversalSteps + balanceSteps + departureSteps
            try await pick(steps.flatMap { Array(repeating: $0.take, count: $0.weight) })()
        }
    }

    func pick<Item>(_ items: [Item]) -> Item { items[dice.number(in: 0...items.count - 1)] }

    /// Returns a step that acts on one of the candidates, and is never chosen if there is none.
    func step<Item>(_ weight: Int, _ candidates: [Item], _ take: @escaping (Item) async throws -> Void) -> Step {
        (candidates.isEmpty ? 0 : weight, { try await take(self.pick(candidates)) })
    }

    /// Returns all of an amount, or a part that is often so small that only rounding decides.
    func share(of amount: Int) -> Int {
        pick([amount, dice.number(in: 1...amount), dice.number(in: 1...amount), dice.number(in: 1...min(amount, 9))])
    }

    // MARK: Requests

    /// Sends a request, by default as the admin, without running its jobs.
    @discardableResult
    func send(
        _ method: HTTPRequest.Method,
        _ path: String,
        _ body: String? = nil,
        as person: ModelPerson? = nil,
        refusedWith codes: [String] = []
    ) async throws -> ReadJSON {
        var headers = HTTPFields()
        headers[.authorization] = person?.user.authorization
        if method == .post { headers[.idempotencyKey] = "step-\(log.count)" }
        if method != .get { note("\(person?.name ?? "admin"): \(method) \(path) \(body ?? "")") }
        let response = try await api.client.send(method, path, headers, body: body.map { Array($0.utf8) })
        guard codes.isEmpty ? response.status < 300 : codes.contains(response.code ?? "") else {
            let expected = codes.isEmpty ? "success" : codes.joined(separator: " or ")
            throw UnexpectedResponse(
                description: "\(path): expected \(expected), got \(response.status) \(response.text)"
            )
        }
        return response.json
    }

    func post(_ path: String, _ body: String? = nil, as person: ModelPerson? = nil) async throws {
        try await send(.post, path, body, as: person)
        try await settle()
    }

    func create(_ path: String, _ body: String? = nil, as person: ModelPerson) async throws -> String {
        try await send(.post, path, body, as: person)["id"].string ?? ""
    }

    func note(_ line: String) { log.append("\(log.count + 1). \(line)") }

    func report(_ difference: String) { differences.append("\(difference), after \(log.last ?? "nothing")") }

    // MARK: Time

    /// Starts workers only where a job is due. One for each home after each request would be much of a run's cost.
    func runJobsInBusyHomes() async throws {
        let snapshot = try await platform.services.database.snapshot()
        let end = now.milliseconds + 1
        let ranges = Home.all.map(JobKeys.jobs).map { KeyRange($0.bytes, $0.appending(end).bytes) }
        // A scan with a low limit would end among the deleted jobs.
        let pages = try await snapshot.scan(ranges, limit: 1_000)
        let homes = zip(Home.all, pages).filter { !$1.entries.isEmpty }.map(\.0)
        for home in homes { try await PartitionWorker([home], platform.work.workers, isTakingOver: false).drain() }
        if !homes.isEmpty { try await runJobsInBusyHomes() }
    }

    /// Lets time pass and the jobs run, and compares the notices.
    func settle(seconds: Int = 0) async throws {
        if seconds > 0 { note("\(seconds) s pass") }
        api.server.backend.advance(by: .seconds(seconds))
        try await runJobsInBusyHomes()
        site.month = String(now.description.prefix(7))
        try await compareNotices()
    }

    /// Lets at least two days pass. The shorter waits of a run add up to less than one.
    func pass(days: Int) async throws {
        for order in site.orders where order.status == .unpaid && !order.isReminded {
            order.isOverdue = true
            order.isReminded = true
            site.announce(order.requester == nil ? .callerOverdue : .reminded, order.request, amount: order.bill?.total)
        }
        try await settle(seconds: days * 86_400)
    }

    /// Waits for the gateway's delayed decisions, and delivers its callbacks.
    func settleWithGateway() async throws {
        try await runJobsInBusyHomes()
        api.server.backend.advance(by: .seconds(3))
        for callback in sandbox.with({ $0.dueEvents(at: gatewayTime) }) {
            switch callback.object {
            case .intent(let intent): try await platform.payments.heard(ofIntent: intent.id, payment: nil)
            case .refund(let refund): try await platform.refunds.heard(ofRefund: refund.id)
            case .dispute(let dispute): try await platform.disputes.heard(ofDispute: dispute.id)
            case .session, .payout: break
            }
            sandbox.perform(.delivered(event: callback.id), at: gatewayTime)
        }
        try await settle()
    }
}
