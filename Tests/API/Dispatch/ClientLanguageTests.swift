import Domain
import DomainHarness
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APIPageFramework
@testable import APITestSupport

/// Finds texts that are not marked for translation, by their words: each word on a page must occur in a translation or
/// in the test's own data.
private struct Proofreader {
    private static let data = "Gala Cheer City Helping Hands min km English Deutsch Español Français"

    let language: Language
    private let vocabulary: Set<Substring>

    init(_ language: Language) {
        self.language = language
        let translations = TextCatalogue.of(language).entries.values.joined()
        vocabulary = Set((translations + [Self.data]).flatMap(Self.words))
    }

    /// Returns the words outside tags and placeholders, in lower case.
    private static func words(in markup: String) -> [Substring] {
        var end: Character?
        var text = ""
        for character in markup.lowercased() {
            if end == nil { end = character == "<" ? ">" : character == "{" ? "}" : nil }
            text.append(end == nil && character.isLetter ? character : " ")
            if character == end { end = nil }
        }
        return text.split(separator: " ").filter { $0.count > 1 }
    }

    @discardableResult
    func read(
        _ page: Browser.Window,
        status: Int = 200,
        at location: SourceLocation = #_sourceLocation
    ) -> Browser.Window {
        expectEqual(page.status, status, sourceLocation: location)
        expectEqual(page.headers[.contentLanguage], language.rawValue, sourceLocation: location)
        // The names of months come from tables of their own.
        let html = page.html.replacing(#/<time.*?</time>|Name of \w+|&\w+;/#, with: " ")
        let labels = html.matches(of: #/aria-label="([^"]*)"/#).map { String($0.1) }
        let unknown = ([html] + labels).flatMap(Self.words).filter { !vocabulary.contains($0) }
        expectEqual(unknown, [], "\(page.address)", sourceLocation: location)
        return page
    }
}

@Suite struct ClientLanguageTests {
    @Test(arguments: [Language.german, .spanish, .french])
    func noEnglishRemainsFromTheSearchToTheBill(language: Language) async throws {
        try await DispatchScene.run(sandbox: SandboxWorld()) { api in
            let reader = Proofreader(language)
            let rita = try await api.browser("rita")
            _ = try await api.service(DispatchScene.prices + #", "taxBasisPoints": 810"#)
            let found = reader.read(try await rita.open("/helpers?place=47,8&lang=\(language.rawValue)"))
            let form = try reader.read(await rita.follow("Cheer", on: found)).form()
            let mistakes = ["when": "later", "startsAt": "1", "timeZone": "1", "contactPhone": "1", "minutes": "-1"]
            reader.read(try await rita.send(form, mistakes), status: 422)
            let request = reader.read(try await rita.send(form, ["address": "9", "note": "7"])).address

            try await api.post(api.offer(to: api.alan) + "/accept", as: api.alan)
            let page = reader.read(try await rita.open(request)).address
            try await api.start("/v1" + page)
            try await api.runJobs(after: .seconds(570))
            reader.read(try await rita.open(page))
            reader.read(try await rita.take("stop", on: page))
            reader.read(try await rita.take("pay", on: page, ["source": "wallet"]), status: 409)
            let entry = reader.read(try await rita.take("pay", on: page, ["source": "card", "tip": "1,50"]))
            let card = reader.read(try await rita.open(entry.address + "&card=tok_ok"))
            let closed = reader.read(try await rita.send(card.form()))

            let invoice = reader.read(try await rita.follow("-000001", on: closed))
            expect(try await rita.open(invoice.address + "/print").html.contains("lang=\"\(language.rawValue)\""))
            try await api.post("/v1\(page)/refunds", as: api.mia, #"{"amount": 500}"#)
            reader.read(try await rita.take("rate", on: page, ["rating": "4"]))
            for path in [page + "/history", "/me/orders"] { reader.read(try await rita.open(path)) }
        }
    }

    @Test func noEnglishRemainsWhenThingsGoWrong() async throws {
        try await DispatchScene.run { api in
            let reader = Proofreader(.german)
            let rita = try await api.browser("rita")
            let service = try await api.service()
            reader.read(try await rita.open("/helpers/services/\(service)?place=0,0&lang=de"))
            let form = try await rita.open("/helpers/services/\(service)?place=47,8").form()
            reader.read(try await rita.send(form, ["promoCode": "NONE"]), status: 422)
            let unserved = try await rita.send(form).address
            try await api.post(api.offer(to: api.alan) + "/decline", as: api.alan)
            try await api.runJobs(after: .seconds(601))
            for path in [unserved, "/me/orders?list=requests"] { reader.read(try await rita.open(path)) }

            let request = try await api.order(service).request.replacing("/v1/dispatch", with: "/helpers")
            let free = reader.read(try await rita.open(request + "/cancel"))
            try await api.runJobs(after: .seconds(150))
            let warned = reader.read(try await rita.send(free.form()), status: 409)
            let page = reader.read(try await rita.send(warned.form())).address
            reader.read(try await rita.take("pay", on: page, ["source": "cash"]))
            reader.read(try await rita.take("pay", on: page, ["source": "wallet"]), status: 409)
            reader.read(try await api.browser("alan").open(page + "?lang=de"))
            try await api.post("/v1\(page)/cash", as: api.alan, #"{"received": false}"#)
            reader.read(try await rita.take("pay", on: page, ["source": "cash"]), status: 409)
            try await api.runJobs(after: .seconds(301))
            reader.read(try await rita.send(form, ["note": "2"]), status: 409)
        }
    }

    @Test func aManagerKeepsEnglishAndTheStaffMenu() async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            let mia = try await api.browser("mia")
            let rita = try await api.browser("rita")
            let page = String(try await api.closedOrder(service).dropFirst("/v1".count))
            let invoice = try await mia.follow("-000001", on: mia.open(page + "?lang=de")).address
            let request = try await api.request(service).replacing("/v1/dispatch", with: "/helpers")
            for path in [page, page + "/history", invoice, request] {
                let shown = try await mia.open(path)
                expectEqual(shown.headers[.contentLanguage], "en", "\(path)")
                expectContains(shown.html, api.scene + "/services", "\(path)")
                expect(try await !rita.open(path).html.contains(api.scene))
            }
            try await mia.take("refund", on: page, ["amount": "x"]).shows("Please enter an amount")
        }
    }
}
