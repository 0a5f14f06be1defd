import Domain
import Foundation
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

/// Runs `Tests/Support/Markers/scene.txt`. The README beside it lists the commands.
struct MarkerScene {
    struct Reader: Sendable {
        let name: String
        var authorization: String?
        var cookie: String?
        var formToken = ""
    }

    struct OpenFeed {
        let reader: String
        let route: String
        let body: StreamingClient.Body
        /// The markers that existed while the reader still had their rights.
        var earlierMarkers: Set<String> = []
    }

    private(set) var base: WriteScene
    let client: StreamingClient
    let map: SiteMap
    let steps: [WriteStep]
    private(set) var readers = ["visitor": Reader(name: "visitor")]
    /// The values of path parameters and filters.
    private(set) var values: [String: [String]] = [:]
    private(set) var feeds: [OpenFeed] = []
    /// For each reader, the number of mails that were sent before their rights ended.
    private(set) var earlierMailCounts: [String: Int] = [:]

    var markers: Markers { Markers(base.variables) }

    static func script() throws -> [WriteStep] { try WriteStep.script(named: "scene.txt", in: MarkerRules.folder) }

    init(_ base: WriteScene, _ client: StreamingClient) async throws {
        self.base = base
        self.client = client
        steps = try Self.script()
        map = SiteMap(base.site.server.service)
        for step in steps {
            for name in step.inputs where Markers.isMarker(name) && self.base.variables[name] == nil {
                self.base.variables[name] = Markers.word(self.base.variables.count)
            }
            do {
                try await perform(step)
            } catch let refusal as WriteScene.Refusal {
                Issue.record("\(step.origin): \(step.verb) \(step.target) was refused: \(refusal.text)")
            }
        }
    }

    func mails(to reader: String) async throws -> [MailScene.Mail] {
        try await base.site.mails(to: "\(reader)@example.org")
    }

    /// A reader whose sessions had ended would find nothing.
    func expectSignedIn(_ reader: Reader) async throws {
        for path in ["/v1/users/me", "/me/second-factor"] {
            let reply = try await client.send(.get, path, reader.headers(for: require(map.route(of: path))))
            expectEqual(reply.head.status, .ok, "\(reader.name) is not signed in for \(path)")
        }
    }

    private mutating func perform(_ step: WriteStep) async throws {
        let body = try base.filled(step.body)
        let words = body.split(separator: " ").map(String.init)
        switch step.verb {
        case "set": base.variables[step.target] = body
        case "values": for key in step.target.components(separatedBy: ",") { values[key] = words }
        case "sign-in": try await signIn(step.target, recoveryCodes: words)
        case "follow": try await follow(words, as: step.target)
        case "rights-ended": earlierMailCounts[step.target] = try await mails(to: step.target).count
        case _ where step.caller == "outsiders": break
        default:
            try await base.perform(step, for: .organization)
            if step.verb != "GET" { try await base.site.advance(seconds: 0) }
        }
    }

    /// Opens one session in a browser, and one for the API.
    private mutating func signIn(_ name: String, recoveryCodes: [String]) async throws {
        var fields = ["username": name, "password": "password of \(name)"]
        let browser = Browser(base.client.client)
        var page = try await browser.send(browser.open("/sign-in").form(), fields)
        if let code = recoveryCodes.first { page = try await browser.send(page.form("/sign-in/code"), ["code": code]) }
        fields["code"] = recoveryCodes.last
        let token = try require(try await base.client.post("/v1/sessions", strings: fields).json["accessToken"].string)
        base.variables[name + "Token"] = token
        readers[name] = Reader(
            name: name,
            authorization: "Bearer \(token)",
            cookie: "gala=" + (try require(browser.session)),
            formToken: try require(page.form("/sign-out").fields["token"])
        )
    }

    private mutating func follow(_ addresses: [String], as name: String) async throws {
        let reader = try require(readers[name])
        for address in addresses {
            let route = try require(map.route(of: address))
            let reply = try await client.send(.get, address, reader.headers(for: route))
            expect(reply.isFeed, "\(name) cannot follow \(route.path)")
            feeds.append(OpenFeed(reader: name, route: route.path, body: reply.body, earlierMarkers: markers.names))
        }
    }
}

extension MarkerScene.Reader {
    func headers(for route: SiteMap.Route) -> HTTPFields {
        var headers = HTTPFields()
        if route.isPage {
            headers[.cookie] = cookie
            headers[.accept] = "text/html"
        } else {
            headers[.authorization] = authorization
        }
        return headers
    }
}
