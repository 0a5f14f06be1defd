import DomainHarness
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APIPageFramework
@testable import APITestSupport

/// Opens every page and sends every form as people who have no right to it. Each form must also succeed for its
/// rightful user, because a form that fails for everybody proves nothing. See ``PageMatrix``.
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
        let listed = try PageMatrix().rows.flatMap { row in row.methods.map { "\($0) \(row.path)" } }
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
            var requests: [PageMatrix.Request] = []
            for line in try PageMatrix().lines {
                switch line {
                case .request(let request):
                    try await scene.run(request)
                    requests.append(request)
                case .row(let row) where row.site != nil: try await Self.checkOnOwnSite(row, after: requests)
                case .row(let row): try await scene.check(row)
                }
            }
        }
    }

    private static func checkOnOwnSite(_ row: PageMatrix.Row, after requests: [PageMatrix.Request]) async throws {
        try await WriteScene.run(mode: row.site == .live ? .live : .test) { writes in
            var scene = try await PageAccessScene(withoutRecords: writes.site.server, writes.client)
            if row.site != .empty {
                // The rows that show a picture run on the shared site.
                try await scene.addRecords(hasPictures: false)
                for request in requests { try await scene.run(request) }
            }
            do {
                try await scene.prepare(row, with: writes)
            } catch {
                Issue.record(error, "The steps of \(row.path) fail")
                return
            }
            try await scene.check(row)
        }
    }
}

extension PageMatrix.Row {
    /// Nil if the row runs on the shared site. A row with steps cannot, because undoing their writes would not restore
    /// the time, the sessions or the payment gateway.
    fileprivate var site: PageMatrix.Site? {
        for case .site(let site) in steps { return site }
        return steps.contains { if case .success = $0 { false } else { true } } ? .own : nil
    }

    /// The person for whom the form must succeed, and what they send.
    fileprivate var success: (user: String, row: Self) {
        for case .success(let user, let row) in steps { return (user, row) }
        return switch access {
        case .public, .link: ("visitor", self)
        case .users, .staff, .owner: ("owner", self)
        case .admins, .operator: ("operator", self)
        case .requester: ("requester", self)
        }
    }
}

extension PageAccessScene {
    private typealias Row = PageMatrix.Row

    fileprivate func check(_ row: PageMatrix.Row) async throws {
        let (name, form) = row.success
        let rightful = try person(name)
        let isRestricted = ![.public, .link, .users, .admins].contains(row.access)
        var page: Browser.Window?
        if row.hasPage, !row.isFeed, isRestricted || row.hasForm {
            page = try await undoing { try await rightful.browser.open(filled(form.address)) }.page
            if page?.status != 200 { Issue.record("GET \(row.path) fails for the \(name): \(page?.status ?? 0)") }
        }
        var inputs = row.hasForm ? submissions(form, on: page) : []
        if form.hasPreview, let fields = inputs.first {
            let preview = try await undoing { try await rightful.post(fields, to: filled(form.address)) }.page
            inputs += submissions(form, on: preview)
        }
        try await expectRefusals(row, of: inputs)
        if row.hasForm { try await expectSuccess(form, ofAny: inputs, as: rightful) }
    }

    /// - Parameter inputs: The submissions of the rightful user. The others send them too, and so fail only for lack of
    ///   the right.
    private func expectRefusals(_ row: Row, of inputs: [[String: String]]) async throws {
        let listed = submissions(row)
        switch row.access {
        case .public:
            try await expect("nobody", row, listed, opens: !row.isFeed) { $0.status != 403 && $0.status < 500 }
        case .link:
            for name in ["nobody", "stranger"] {
                try await expect(name, row, listed) { row.path.contains("{") ? $0.status == 404 : $0.status < 500 }
            }
        case .users:
            try await expect("nobody", row, listed + inputs, Self.asksToSignIn)
            let namesRecord = !row.inputs.isEmpty || (!row.hasPage && row.path.contains("{"))
            try await expect("stranger", row, namesRecord ? listed : [], opens: !row.isFeed) {
                $0.status < 500 && !$0.html.contains("theowner")
            }
        case .admins:
            try await expect("nobody", row, inputs, Self.asksToSignIn)
            try await expect("owner", row, inputs) { $0.status == 403 }
        case .staff, .owner, .requester, .operator:
            try await expect("nobody", row, inputs, Self.asksToSignIn)
            for name in ["stranger", "former"] + (row.access == .staff ? [] : ["staff"]) {
                try await expect(name, row, inputs) { [403, 404].contains($0.status) }
            }
            guard let misplaced = misplaced(row) else { return }
            try await expect("stranger", row, inputs, at: misplaced) { $0.status != 200 || $0.address != misplaced }
        }
    }

    private func expectSuccess(_ row: Row, ofAny inputs: [[String: String]], as rightful: Person) async throws {
        var refusals: [String] = []
        for fields in inputs {
            let (page, hasWritten) = try await undoing { try await rightful.post(fields, to: filled(row.address)) }
            if page.status == 204 { return }
            if page.status == 200, row.confirmation.map({ page.html.contains($0) }) ?? hasWritten { return }
            refusals.append("\(page.status) at \(page.address), wrote: \(hasWritten), \(Self.content(of: page))")
        }
        Issue.record("POST \(row.path) fails for the \(rightful.name): \(refusals)")
    }

    /// Returns the beginning of a page's text, without its menus.
    private static func content(of page: Browser.Window) -> Substring {
        let main = page.html.firstRange(of: "<main").map { String(page.html[$0.lowerBound...]) } ?? page.html
        return Browser.Window(address: page.address, status: page.status, headers: [:], html: main).text.prefix(500)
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
