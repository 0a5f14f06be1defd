import Domain
import DomainHarness
import Foundation
import HTTPTypes
import HummingbirdTesting
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APIStore
@testable import APITestSupport
@testable import DomainCore

/// Opens every page and every GET route of the router with some history and with ten times as much. ``GrowthScript``
/// has that history, and the exceptions with their reasons.
@Suite(.timeLimit(.minutes(30))) struct GrowthTests {
    @Test func noPageReadsMoreRowsWithTenTimesTheHistory() async throws {
        let server = try await TestServer(.unthrottled, sandbox: SandboxWorld(), hasMail: true)
        try await server.test { client async throws in
            var site = try await GrowthScene(server, client)
            let script = site.script
            for pattern in script.patterns.flatMap(\.value) + Array(script.addresses.keys)
                + script.bounds.map(\.pattern)
            {
                expect(site.routes.contains { GrowthScript.matches($0, pattern) }, "\(pattern) names no route")
            }
            try await site.grow(by: 1)
            var small: [(GrowthScene.Probe, GrowthScene.Cost)] = []
            for route in site.routes where !script.says("skip", of: route) { small += try await site.probes(of: route) }
            expectComparison(small.count, >, 300)
            try await site.grow(by: 9)
            for (probe, before) in small where !script.says("grows", of: probe.route) {
                let allowed = max(before.rows * 12 / 10, script.bound(of: probe.route))
                let after = try await site.cost(of: probe, warmingUpAbove: allowed)
                if after.status == before.status, after.rows <= allowed { continue }
                Issue.record("\(probe.route) grows, at \(probe.address): \(before), and then \(after)")
            }
        }
    }
}

private struct GrowthScene {
    struct Probe {
        let route: String
        let address: String
        let person: String
        let isPage: Bool
    }

    struct Cost: CustomStringConvertible {
        var status = 0
        var tables: [String: Int] = [:]

        var rows: Int { tables.values.reduce(0, +) }
        var description: String {
            let largest = tables.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.prefix(4)
            return "\(status) with \(rows) rows (\(largest.map { "\($0.value) \($0.key)" }.joined(separator: ", ")))"
        }
    }

    private static let catalog = TableCatalog(Capabilities.all)
    private static let importJob: UInt8 = 185

    let script: GrowthScript
    private let server: TestServer
    private let client: TestServer.Client
    private var scene: PageAccessScene
    /// The address of each page, with placeholders.
    private var pages: [String: String] = [:]
    private var number = 0

    var routes: [String] { (server.service.pages + server.service.routes).filter { $0.method == .get }.map(\.path) }

    init(_ server: TestServer, _ client: TestServer.Client) async throws {
        self.server = server
        self.client = client
        script = try GrowthScript()
        scene = try await PageAccessScene(server, client)
        for line in try PageMatrix().lines {
            switch line {
            case .request(let request): try await scene.run(request)
            case .row(let row): if row.hasPage { pages[row.path] = row.address }
            }
        }
        for case (.setup(let count), let steps) in script.blocks {
            for _ in 0..<count { try await run(steps, factor: 1) }
        }
    }

    // MARK: History

    mutating func grow(by factor: Int) async throws {
        for (repetition, steps) in script.blocks {
            switch repetition {
            case .setup: break
            case .each: try await run(steps, factor: factor)
            case .scaled(let count): for _ in 0..<count * factor { try await run(steps, factor: 1) }
            }
        }
        // Time has passed, and exports need a recent login.
        try await scene.logInAgain("owner")
    }

    private mutating func run(_ steps: [GrowthScript.Step], factor: Int) async throws {
        number += 1
        for step in steps {
            switch step {
            case .request(var request):
                request.uri = numbered(request.uri)
                request.body = request.body.map(numbered)
                try await scene.run(request)
            case .user(let role): try await scene.addUser(numbered("{name}"), as: role)
            case .upload(let rows, let template): try await upload(rows * factor, template)
            case .jobs(let commitsOnly):
                // Sending email would take most of the test's time.
                try await server.workers { kind, isCall in !commitsOnly || !isCall || kind.rawValue == Self.importJob }
                    .drain()
            case .wait(let seconds): server.backend.advance(by: .seconds(seconds))
            case .visit(let address):
                let page = try await scene.person("owner").browser.open(scene.filled(address))
                expectEqual(page.status, 200, "\(address)")
            }
        }
    }

    private func numbered(_ text: String) -> String {
        let letters = Array("bcdfghjklmnpqrstvwxz")
        let name = String([1, 20, 400, 8_000].map { letters[number / $0 % 20] })
        // The days of five years, in no order.
        let day = CalendarDate(daysSince1970: 18_262 + number * 997 % 1_826)
        return text.replacing("{n}", with: "\(number)").replacing("{name}", with: name).replacing(
            "{day}",
            with: "\(day)"
        )
    }

    private mutating func upload(_ rows: Int, _ template: String) async throws {
        var file = "Name,Email,Amount,Date,Method\n"
        for _ in 0..<rows {
            number += 1
            file += numbered(template) + "\n"
        }
        let uri = "/v1/organizations/{organization}/imports?eventId={event}"
        try await scene.run(.init(name: "upload", member: ["id"], user: "owner", method: "POST", uri: uri, body: file))
        try await scene.run(PageMatrix.request("let - owner POST /v1/imports/{id:upload}/confirm"))
    }

    // MARK: Measuring

    /// Opens each address of a route as the first person who may, with a short page if the route takes a limit.
    func probes(of route: String) async throws -> [(Probe, Cost)] {
        let isPage = server.service.pages.contains { $0.path == route }
        var found: [(Probe, Cost)] = []
        addresses: for address in (script.addresses[route] ?? [pages[route] ?? Self.address(of: route)]).map({
            scene.filled($0)
        }) {
            var statuses: [Int] = []
            for name in ["owner", "operator", "requester", "visitor"] {
                for query in isPage ? [""] : [(address.contains("?") ? "&" : "?") + "limit=10", ""] {
                    let probe = Probe(route: route, address: address + query, person: name, isPage: isPage)
                    let cost = try await cost(of: probe)
                    statuses.append(cost.status)
                    // The router also has a GET route for each path that only takes other methods.
                    if cost.status == 405 { return [] }
                    guard cost.status < 400 else { continue }
                    found.append((probe, cost))
                    continue addresses
                }
            }
            Issue.record("\(route) does not open at \(address), so growth.txt must open or skip it: \(statuses)")
        }
        return found
    }

    /// Fills each parameter with the id that the scene keeps under the segment before it.
    private static func address(of route: String) -> String {
        let segments = route.split(separator: "/")
        return zip([""] + segments, segments).map { $1.hasPrefix("{") ? "/{id:\($0)}" : "/\($1)" }.joined()
    }

    /// The caches of the menu and the site expire in real time. One that is filled anew says nothing about growth.
    func cost(of probe: Probe, warmingUpAbove rows: Int) async throws -> Cost {
        var found = try await cost(of: probe)
        for _ in 0..<2 where found.rows > rows { found = try await cost(of: probe) }
        return found
    }

    private func cost(of probe: Probe) async throws -> Cost {
        let isCached = script.says("cached", of: probe.route)
        let client: any TestClientProtocol = isCached ? CostScene.UncachedClient(server: server) : client.client
        let headers = try probe.isPage ? scene.cookie(of: probe.person) : scene.authorization(of: probe.person)
        var cost = Cost()
        let trips = try await server.backend.trips {
            let response = try await client.executeRequest(
                uri: probe.address,
                method: .get,
                headers: headers,
                body: nil
            )
            cost.status = response.status.code
        }
        for trip in trips {
            switch trip {
            case .read(let keys), .scan(_, let keys):
                for key in keys { cost.tables[Self.catalog.name(of: key), default: 0] += 1 }
            case .commit: break
            }
        }
        return cost
    }
}
