import DomainHarness
import TestAssertions
import Testing

@testable import API
@testable import APIPageFramework
@testable import APITestSupport

/// Opens every page and sends every form as people who have no right to it. See ``PageMatrix``.
@Suite(.timeLimit(.minutes(30))) struct PageAccessTests {
    private static func server() async throws -> TestServer {
        try await TestServer(.unthrottled, sandbox: SandboxWorld(), hasMail: true)
    }

    /// Returns the pages and forms that only the routes have, or only the matrix.
    private static func differences(_ routes: [PageRoute]) throws -> [String] {
        let served = routes.flatMap { route in
            [route.show.map { _ in "GET" }, route.send.map { _ in "POST" }].compactMap {
                $0.map { "\($0) \(route.path)" }
            }
        }
        let listed = try PageMatrix().rows.flatMap { row in row.methods.map { "\($0.uppercased()) \(row.path)" } }
        return Set(served).symmetricDifference(listed).sorted()
    }

    @Test func everyPageAndFormHasARow() async throws {
        let routes = try await Pages.routes(Self.server().service.pageServices)
        let differences = try Self.differences(routes)
        expectEqual(differences, [], "update Tests/Support/PageAccess/pages.txt")
        let scratch = PageRoute(sendingTo: "/raffles/{raffle}/draw") { _ in .redirect("/") }
        expectContains(try Self.differences(routes + [scratch]), "POST /raffles/{raffle}/draw")
    }

    @Test func theWrongUserSeesAndChangesNothing() async throws {
        let server = try await Self.server()
        try await server.test { client async throws in
            var scene = try await PageAccessScene(server, client)
            for line in try PageMatrix().lines {
                switch line {
                case .request(let request): try await scene.run(request)
                case .row(let row): try await scene.check(row)
                }
            }
        }
    }
}

extension PageAccessScene {
    private typealias Row = PageMatrix.Row

    fileprivate func check(_ row: PageMatrix.Row) async throws {
        let inputs = submissions(row)
        switch row.access {
        case .public:
            try await expect("visitor", row, inputs, opens: !row.isFeed) { $0.status != 403 && $0.status < 500 }
        case .link:
            for name in ["visitor", "stranger"] {
                try await expect(name, row, inputs) { row.path.contains("{") ? $0.status == 404 : $0.status < 500 }
            }
        case .users:
            try await expect("visitor", row, inputs, Self.asksToSignIn)
            let namesRecord = !row.inputs.isEmpty || (!row.hasPage && row.path.contains("{"))
            try await expect("stranger", row, namesRecord ? inputs : [], opens: !row.isFeed) {
                $0.status < 500 && !$0.html.contains("theowner")
            }
        case .admins:
            try await expect("visitor", row, inputs, Self.asksToSignIn)
            try await expect("owner", row, inputs) { $0.status == 403 }
        case .staff, .owner: try await checkRestricted(row, to: person("owner"))
        case .requester, .operator: try await checkRestricted(row, to: person(row.access.rawValue))
        }
    }

    /// The rightful user makes the same requests, which shows that the others fail only for lack of the right.
    private func checkRestricted(_ row: Row, to rightful: Person) async throws {
        let address = filled(row.address)
        var page: Browser.Window?
        if row.hasPage, !row.isFeed {
            page = try await undoing { try await rightful.browser.open(address) }.page
            if page?.status != 200 {
                Issue.record("GET \(row.path) fails for the \(rightful.name): \(page?.status ?? 0)")
            }
        }
        var inputs = row.hasForm ? submissions(row, on: page) : []
        if row.hasPreview, let fields = inputs.first {
            inputs += try await submissions(row, on: undoing { try await rightful.post(fields, to: address) }.page)
        }
        try await expect("visitor", row, inputs, Self.asksToSignIn)
        for name in ["stranger", "former"] + (row.access == .staff ? [] : ["staff"]) {
            try await expect(name, row, inputs) { [403, 404].contains($0.status) }
        }
        if let misplaced = misplaced(row) {
            try await expect("stranger", row, inputs, at: misplaced) { $0.status != 200 || $0.address != misplaced }
        }
        var refusals: [String] = []
        for fields in inputs {
            let (page, hasWritten) = try await undoing { try await rightful.post(fields, to: address) }
            if row.methods.contains("POST") ? hasWritten && page.status == 200 : ![403, 404].contains(page.status) {
                return
            }
            refusals.append("\(page.status) \(page.text.prefix(500))")
        }
        if row.hasForm { Issue.record("POST \(row.path) fails for the \(rightful.name): \(refusals)") }
    }

    private static func asksToSignIn(_ page: Browser.Window) -> Bool {
        page.address.hasPrefix("/sign-in") || page.address == "/guest"
    }

    /// Opens the page and sends the inputs. No request may write, and each response must be as expected.
    private func expect(
        _ name: String,
        _ row: Row,
        _ inputs: [[String: String]],
        at other: String? = nil,
        opens: Bool = true,
        _ isExpected: (Browser.Window) -> Bool
    ) async throws {
        let person = try person(name)
        let address = other ?? filled(row.address)
        func check(_ method: String, _ request: () async throws -> Browser.Window) async throws {
            let (page, hasWritten) = try await undoing(request)
            guard hasWritten || !isExpected(page) else { return }
            let place = other == nil ? "" : ", below their own record"
            Issue.record(
                "\(method) \(row.path) as \(name)\(place): \(page.status) at \(page.address), wrote: \(hasWritten)"
            )
        }
        if row.hasPage, opens { try await check("GET") { try await person.browser.open(address) } }
        for fields in inputs where row.hasForm {
            try await check("POST") { try await person.post(fields, to: address) }
        }
    }
}
