import Domain
import DomainHarness
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

/// Puts a marker into each private field, and searches everything that outsiders can read or are sent.
///
/// `Tests/Support/Markers` has the scene and the exceptions.
@Suite(.timeLimit(.minutes(30))) struct MarkerTests {
    @Test func outsidersFindOnlyTheMarkersThatTheyMaySee() async throws {
        var policy = SecurityPolicy()
        // A mail that a limit holds back would not be searched.
        policy.unconfirmedPerDay = 1_000
        try await WriteScene.run(policy) { base in
            let client = try await StreamingClient(base.site.server.service.application())
            defer { client.closeFeeds() }
            let scene = try await MarkerScene(base, client)
            let entitled = try require(scene.values["entitled"]).map { try require(scene.readers[$0]) }
            let outsiders = try require(scene.values["outsiders"]).map { try require(scene.readers[$0]) }

            var crawl = MarkerCrawl(scene)
            for reader in entitled { try await crawl.read(as: reader, isEntitled: true) }
            for reader in outsiders { try await crawl.read(as: reader, isEntitled: false) }
            try await crawl.readFeeds()
            client.closeFeeds()
            try await crawl.write(as: outsiders)
            for reader in outsiders where reader.authorization != nil { try await scene.expectSignedIn(reader) }

            try Self.expectNoLeaks(in: crawl, to: outsiders.map(\.name))
            try Self.expectEverythingRead(in: crawl, by: entitled.map(\.name))
        }
    }

    @Test func everyTextFieldHasAMarkerOrAReason() async throws {
        let server = try await TestServer(sandbox: SandboxWorld())
        let map = SiteMap(server.service)
        let writes = WriteOperations(server)
        var marked: [String: [String]] = [:]
        for step in try MarkerScene.script() where step.isWrite && step.caller != "outsiders" {
            let operation = try require(writes.operation(of: step), "\(step.origin)")
            let json = ReadJSON(Array(step.body.utf8))
            let body = json == .null ? .object(["body": .string(step.body)]) : json
            marked[operation.methodAndPath, default: []] += Self.markedFields(in: body, at: [])
        }
        var unmarked = try MarkerRules("unmarked.txt")
        for route in map.writes where !route.isPage {
            let name = "\(route.method) \(route.path)"
            let fields = map.textFields(of: route).subtracting(marked[name] ?? [])
            let missing = fields.filter { !unmarked.allows(route.path, $0) }.sorted()
            if !missing.isEmpty { Issue.record("\(name): mark \(missing) in scene.txt, or explain in unmarked.txt") }
        }
        unmarked.expectAllUsed()
    }

    private static func markedFields(in json: ReadJSON, at path: [String]) -> [String] {
        switch json {
        case .string(let text): text.contains(#/\$[A-Z]/#) ? [path.joined(separator: ".")] : []
        case .array(let elements): elements.flatMap { markedFields(in: $0, at: path) }
        case .object(let members): members.flatMap { markedFields(in: $0.value, at: path + [$0.key]) }
        default: []
        }
    }

    private static func expectNoLeaks(in crawl: MarkerCrawl, to outsiders: [String]) throws {
        var visible = try MarkerRules("visible.txt")
        for reader in outsiders {
            for (marker, sources) in crawl.found[reader, default: [:]].sorted(by: { $0.key < $1.key }) {
                if visible.allows(reader, marker) { continue }
                let leaks = sources.filter { !visible.allows(reader, "\(marker)@\($0)") }.sorted()
                if !leaks.isEmpty { Issue.record("\(reader) finds \(marker) in \(leaks.joined(separator: " "))") }
            }
        }
        visible.expectAllUsed()
    }

    /// The positive control: a marker that nobody finds, or a route that shows nothing, proves nothing.
    private static func expectEverythingRead(in crawl: MarkerCrawl, by entitled: [String]) throws {
        var unread = try MarkerRules("unread.txt")
        let found = entitled.flatMap { crawl.found[$0, default: [:]].keys }
        for marker in crawl.markers.names.subtracting(found).sorted() where !unread.allows(marker) {
            Issue.record("no entitled reader finds \(marker)")
        }
        for route in crawl.map.reads where !crawl.readRoutes.contains(route.path) && !unread.allows(route.path) {
            Issue.record("nobody can read \(route.path): add a record to scene.txt, or explain in unread.txt")
        }
        unread.expectAllUsed()
    }
}
