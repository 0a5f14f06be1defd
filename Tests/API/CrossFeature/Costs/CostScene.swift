import Domain
import DomainHarness
import FoundationEssentials
import HTTPTypes
import Hummingbird
import HummingbirdTesting
import KVStore
import ModelStore
import NIOCore
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APIStore
@testable import APITestSupport
@testable import DomainCore

/// An organization with one cause, on a server whose counts depend on neither the machine's speed nor its scheduling.
///
/// Ids, secrets and the clock are fixed. Requests and jobs run one after the other, and no cache expires in real time.
struct CostScene {
    /// Sends each request to a new service, because the caches of pages expire in real time.
    struct UncachedClient: TestClientProtocol {
        let server: TestServer
        var port: Int? { nil }

        func executeRequest(
            uri: String,
            method: HTTPRequest.Method,
            headers: HTTPFields,
            body: ByteBuffer?
        ) async throws -> TestResponse {
            try await server.makeService().application().test(.router) { client in
                try await client.executeRequest(uri: uri, method: method, headers: headers, body: body)
            }
        }
    }

    private static let catalog = TableCatalog(Capabilities.all)
    /// An idle node scans these too, so a worker's scans of them are not the cost of a job.
    private static let polledTables: Set = ["jobs", "dead-jobs", "used-slices"]

    let world: DonorScene
    let sandbox: SandboxWorld
    private var sections: [String] = []

    private var model: ModelBackend { world.server.backend }

    /// Runs a script, and returns the costs that it has measured.
    static func run(
        hasCards: Bool = false,
        _ script: @Sendable (inout CostScene) async throws -> Void
    ) async throws -> [String] {
        let outside = SimulatedOutbound(seed: 1)
        let sandbox = SandboxWorld()
        let server = try await TestServer(
            .unthrottled,
            sandbox: hasCards ? sandbox : nil,
            hasCardPage: false,
            hasMail: true,
            outside: outside,
            secrets: outside
        )
        return try await server.test { client async throws in
            let tess = try await client.user("tess")
            let made = try await client.send(.post, "/v1/organizations", as: tess, body: #"{"name": "Wells"}"#)
            let id = try require(made.json["id"].string)
            var world = DonorScene(server: server, client: client, outside: outside, tess: tess, organization: id)
            let cause = #"{"name": "A well", "currency": "USD", "organizationId": "\#(id)"}"#
            world.event = try require(try await world.post("/v1/events", cause).json["id"].string)
            var scene = CostScene(world, sandbox)
            try await script(&scene)
            return scene.sections
        }
    }

    private init(_ world: DonorScene, _ sandbox: SandboxWorld) {
        self.world = world
        self.sandbox = sandbox
    }

    /// Runs requests and then their jobs, and records the cost of each part unless `name` is nil.
    mutating func measure(_ name: String?, _ requests: () async throws -> Void) async throws {
        try await runCommitsThenCalls()
        let before = model.contents
        let ofRequests = try await model.trips(requests)
        let between = model.contents
        let ofJobs = try await model.trips { [self] in try await runCommitsThenCalls() }.filter { trip in
            guard case .scan(let ranges, _) = trip else { return true }
            return !Self.polledTables.contains(Self.catalog.name(of: ranges[0].lower))
        }
        guard let name else { return }
        sections.append(Self.section("\(name): requests", ofRequests, from: before, to: between))
        sections.append(Self.section("\(name): jobs", ofJobs, from: between, to: model.contents))
    }

    /// Opens a page, which must show `text`, and records the cost of that request.
    mutating func measurePage(_ name: String, at path: String, in browser: Browser, showing text: String) async throws {
        try await runCommitsThenCalls()
        let before = model.contents
        let trips = try await model.trips {
            let page = try await browser.open(path)
            expectEqual(page.status, 200, "\(name)")
            expectEqual(page.address, path, "\(name)")
            expect(page.html.contains(text), "\(name): \(page.text)")
        }
        sections.append(Self.section(name, trips, from: before, to: model.contents))
    }

    private static func section(
        _ title: String,
        _ trips: [ModelBackend.Trip],
        from before: [EntryPage.Entry],
        to after: [EntryPage.Entry]
    ) -> String {
        if ProcessInfo.processInfo.environment["GALA_PRINT_TRIPS"] == "1" {
            print(CostTable.trace(trips, catalog, title: title))
        }
        return CostTable(trips, from: before, to: after, catalog).text(title)
    }

    /// Runs the jobs that only commit, and a minute later all.
    private func runCommitsThenCalls() async throws {
        for includesCalls in [false, true] {
            let workers = await world.server.workers { _, isCall in includesCalls || !isCall }
            try await workers.drain()
            await expectEqual(workers.counts.dead, 0)
            model.advance(by: .seconds(61))
        }
    }
}
