import Domain
import Foundation
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

/// An owner with one record of each kind, and the people who must not reach them.
struct PageAccessScene {
    /// A browser, with the CSRF token of its session.
    struct Person {
        let name: String
        let browser: Browser
        var token = ""

        /// Sends fields as if they came from a form that this person had opened.
        func post(_ fields: [String: String], to address: String) async throws -> Browser.Window {
            var form = Browser.WebForm(head: "", body: "", on: address)
            form.fields = fields
            let hidden = ["token": token, "attempt": UUID().uuidString]
            guard let file = fields["upload"] else { return try await browser.send(form, hidden) }
            form.fields["upload"] = nil
            return try await browser.send(form, hidden, file: Array(file.replacing("\\n", with: "\n").utf8))
        }
    }

    private let server: TestServer
    private let client: TestServer.Client
    private(set) var users: [String: TestUser] = [:]
    var people: [String: Person] = [:]
    var ids: [String: String] = [:]
    /// The stranger's own organization, event and meeting.
    private var strangersIDs: [String: String] = [:]

    init(_ server: TestServer, _ client: TestServer.Client) async throws {
        try await self.init(withoutRecords: server, client)
        try await addRecords(hasPictures: true)
    }

    init(withoutRecords server: TestServer, _ client: TestServer.Client) async throws {
        self.server = server
        self.client = client
        for name in ["owner", "stranger", "former", "staff", "colleague"] {
            users[name] = try await client.user("the" + name)
        }
        for (name, user) in users { try await signIn(name, user.username, user.password) }
        try await signIn("operator", "admin", "secret")
        // The steps of a row may sign the visitor in, for example as a guest. They never use `nobody`.
        for name in ["visitor", "nobody"] { people[name] = Person(name: name, browser: Browser(client.client)) }
    }

    mutating func addRecords(hasPictures: Bool) async throws {
        let owner = try require(users["owner"])
        ids = try await RouteAccessTests.resources(of: owner, client, isEventPersonal: false, hasPictures: hasPictures)
            .ids
        let requester = try await client.again("requester", id: "")
        users["requester"] = requester
        try await signIn("requester", requester.username, requester.password)
        ids["sessions"] = try require(await server.tokens.caller(owner.accessToken)?.session).description
        ids["pages"] = "list"
        for (name, role) in [("former", "owner"), ("staff", "member"), ("colleague", "member")] {
            ids[name] = users[name]?.id
            try await send(
                "owner",
                "PUT",
                "/v1/organizations/{organization}/members/{id:\(name)}",
                #"{"role": "\#(role)"}"#
            )
        }
        try await send("owner", "DELETE", "/v1/organizations/{organization}/members/{id:former}")
        for (kind, more) in [
            ("organizations", ""), ("events", #", "currency": "USD""#),
            ("meetings", #", "start": "2090-01-03T10:00", "timeZone": "UTC""#),
        ] {
            strangersIDs[kind] = try await send("stranger", "POST", "/v1/" + kind, #"{"name": "Other"\#(more)}"#)["id"]
                .string
        }
    }

    private mutating func signIn(_ name: String, _ username: String, _ password: String) async throws {
        let browser = Browser(client.client)
        let page = try await browser.send(
            browser.open("/sign-in").form(),
            ["username": username, "password": password]
        )
        people[name] = Person(name: name, browser: browser, token: try require(page.form("/sign-out").fields["token"]))
    }

    func person(_ name: String) throws -> Person { try require(people[name]) }

    mutating func addUser(_ username: String, as role: String) async throws {
        users[role] = try await client.user(username)
    }

    /// Gives a person's requests to the API a recent login.
    mutating func logInAgain(_ name: String) async throws {
        let user = try require(users[name])
        users[name] = try await client.again(user.username, id: user.id)
    }

    func cookie(of name: String) throws -> HTTPFields {
        var headers: HTTPFields = [.accept: "text/html"]
        headers[.cookie] = try person(name).browser.session.map { "gala=" + $0 }
        return headers
    }

    func authorization(of name: String) -> HTTPFields {
        var headers = HTTPFields()
        headers[.authorization] = name == "operator" ? "Bearer \(client.token)" : users[name]?.authorization
        return headers
    }

    // MARK: Ids

    @discardableResult
    private func send(_ user: String, _ method: String, _ uri: String, _ body: String? = nil) async throws -> ReadJSON {
        var headers: HTTPFields = [.idempotencyKey: UUID().uuidString]
        if user != "operator" { headers[.authorization] = try require(users[user]).authorization }
        let verb = try require(HTTPRequest.Method(method))
        let response = try await client.send(verb, filled(uri), headers, body: filled(body ?? "{}"))
        expectComparison(response.status, <, 300, "\(method) \(uri): \(response.text)")
        return response.json
    }

    mutating func run(_ request: PageMatrix.Request) async throws {
        let json = try await send(request.user, request.method, request.uri, request.body)
        ids[request.name] = request.member.reduce(json) { $0[$1].array?.first ?? $0[$1] }.string
    }

    /// Replaces the placeholders. One without a record becomes an id that does not exist.
    func filled(_ text: String, preferring own: [String: String] = [:]) -> String {
        text.replacing(#/\{(\w+)(?::([\w-]+))?\}/#) { match in
            let name = match.2.map(String.init) ?? "\(match.1)s"
            return own[name] ?? ids[name] ?? "5"
        }
    }

    /// Returns the address of the owner's record below the stranger's own organization, event or meeting, if it has one.
    func misplaced(_ row: PageMatrix.Row) -> String? {
        guard row.path.count(where: { $0 == "{" }) > 1, !row.path.hasSuffix("{page}") else { return nil }
        return filled(row.address, preferring: strangersIDs)
    }

    // MARK: Forms

    /// Returns the row's inputs by themselves, and typed into each form of the page with each of its buttons.
    func submissions(_ row: PageMatrix.Row, on page: Browser.Window? = nil) -> [[String: String]] {
        var forms: [[String: String]] = []
        for part in (page?.html ?? "").components(separatedBy: "<form").dropFirst() {
            let head = String(part.prefix { $0 != ">" })
            let body = part.components(separatedBy: "</form>")[0]
            let form = Browser.WebForm(head: head, body: body, on: page?.address ?? "")
            guard form.isPost,
                form.action.prefix(while: { $0 != "?" }) == filled(row.address).prefix(while: { $0 != "?" })
            else { continue }
            let buttons = body.matches(of: #/<button[^>]* name="([^"]*)" value="([^"]*)"/#)
            forms += [form.fields] + buttons.map { form.fields.merging([String($0.1): String($0.2)]) { $1 } }
        }
        return (row.inputs.isEmpty ? [""] : row.inputs).flatMap { input in
            let pairs = filled(input).split(separator: "&").map {
                $0.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            }
            return (forms + [[:]]).map { $0.merging(pairs.map { (String($0[0]), String($0[1])) }) { $1 } }
        }
    }

    /// Makes a request, and undoes what it has written.
    func undoing(_ request: () async throws -> Browser.Window) async throws -> (page: Browser.Window, hasWritten: Bool)
    {
        let before = server.backend.contents
        let page = try await request()
        let after = server.backend.contents
        if before == after { return (page, false) }
        var old = Dictionary(uniqueKeysWithValues: before.map { ($0.key, $0.entry) })
        for item in after {
            let entry = old.removeValue(forKey: item.key)
            if entry != item.entry { server.backend.damage(item.key, entry?.content) }
        }
        for (key, entry) in old { server.backend.damage(key, entry.content) }
        return (page, true)
    }
}
