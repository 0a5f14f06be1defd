import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport
@testable import DomainCore

/// A British charity and its donor Hilda Quixote, who is in an imported file and has also given a cheque.
struct DonorDataScene {
    enum Kind {
        case account, guest, imported
        /// A guest whose address Walter Panza uses too.
        case spouse
    }

    static let name = "Hilda Quixote"
    /// Each text about Hilda has one of these words.
    static let marks = ["hilda", "quixote", "toboso"]

    let charity: GiftAidScene
    let kind: Kind
    private(set) var account: TestUser?
    private(set) var donor = ""
    /// The id of the account or the guest user.
    private(set) var user = ""

    var world: CharityScene { charity.world }
    var email: String { kind == .account ? "berta@example.org" : "shared@example.org" }
    var page: String { "/organizations/\(world.organization)/donors/\(donor)" }

    init(_ kind: Kind, _ charity: GiftAidScene) async throws {
        self.charity = charity
        self.kind = kind
        try await importHilda()
        if kind == .account {
            let user = try await charity.confirmedUser()
            _ = try await world.client.patchCurrent("/v1/users/me", #"{"name": "\#(Self.name)"}"#, as: user)
            account = user
        }
        if kind != .imported {
            let texts = #", "message": "From the Quixotes", "inHonorOf": "Alonso Quixote", "showName": true"#
            try await give(1_200, texts + charity.declaring("gift", "Hilda"))
            try await give(1_100, #", "interval": "monthly", "message": "Hilda again""#)
        }
        if kind == .spouse { try await give(2_600, as: "Walter Panza", #", "interval": "monthly""#) }
        donor = try require(try await donors("quixote").first?["donor"]["id"].string)
        try await cheque(44_400, #""contactId": "\#(donor)", "note": "Thank Hilda", "reference": "QUIXOTE 17""#)
        try await cheque(500, #""donor": {"name": "Sancho Panza"}, "note": "Sancho's own""#)
        try await charity.declare(donor, "Hilda")
        try await world.runJobs(after: .seconds(1))
        let records = try await world.get(world.uri + "/donors/\(donor)/profile").json["records"].array ?? []
        user = records.first { $0["kind"].string != "contact" }?["id"].string ?? ""
    }

    func importHilda() async throws {
        let file =
            "Name,Email,Address,Amount,Date,Note\n\(Self.name),\(email),9 Toboso Lane,30,2025-01-02,Toboso fete\n"
        let headers: HTTPFields = [.authorization: world.owner.authorization, .contentType: "text/csv"]
        let made = try await world.client.send(
            .post,
            world.uri + "/imports?eventId=\(charity.event)",
            headers,
            body: file
        )
        let id = try require(made.json["id"].string, "\(made.text)")
        try await requireComparison(world.post("/v1/imports/\(id)/confirm", "{}").status, ==, 202)
        try await world.runJobs(after: .seconds(1))
    }

    /// Gives by card, with the account or else as a guest. An `interval` in `more` makes it a recurring gift.
    func give(_ amount: Int, as name: String = name, _ more: String = "", body: String? = nil) async throws {
        var token = account?.accessToken
        if token == nil {
            let visit = #"{"name": "\#(name)", "email": "\#(email)"}"#
            token = try await world.client.send(.post, "/v1/guests", body: visit).json["accessToken"].string
        }
        let headers: HTTPFields = [.authorization: "Bearer \(token ?? "")", .idempotencyKey: "gift \(amount)"]
        let path = more.contains("interval") ? "/v1/recurring-gifts" : "/v1/donations"
        let gift = body ?? GiftAidScene.cardGift(amount, to: charity.event, more)
        let made = try await world.client.send(.post, path, headers, body: gift)
        try requireComparison(made.status, <, 300, "\(made.text)")
        try await world.runJobs(after: .seconds(1))
    }

    func cheque(_ amount: Int, _ members: String) async throws {
        let gift = #""eventId": "\#(charity.event)", "amount": \#(amount), "date": "2026-05-04", "method": "cheque""#
        try await charity.post("/offline-gifts", "{\(gift), \(members)}")
    }

    func donors(_ search: String) async throws -> [ReadJSON] {
        try require(try await world.get(world.uri + "/donors?q=\(search)").json["items"].array)
    }

    /// Returns the amounts of the gifts since a day, in ascending order.
    func amounts(since day: String) async throws -> [Int] {
        let gifts = try require(try await world.get(world.uri + "/gifts?from=\(day)").json["items"].array)
        return gifts.compactMap { $0["amount"].int }.sorted()
    }

    /// Returns a browser in which Hilda has signed in, with her password or with an emailed link.
    func ownBrowser() async throws -> Browser {
        if let account { return try await world.browser(account) }
        let sent = world.sentMails.count
        _ = try await world.client.send(.post, "/v1/guests/sign-in-links", body: #"{"email": "\#(email)"}"#)
        try await world.runJobs()
        let text = try require(world.sentMails.dropFirst(sent).last).firstText
        let link = try require(text.firstMatch(of: #//guest/sign-in\?token=\w+/#), "\(text)").output
        let browser = Browser(world.client.client)
        _ = try await browser.send(browser.open(String(link)).form())
        return browser
    }

    // MARK: Traces

    static func hasMark(_ text: String) -> Bool { marks.contains(where: text.lowercased().contains) }

    /// Waits until the stored responses have expired, and deletes them.
    func expireResponses() async throws {
        try await world.runJobs(after: RequestGarbageCollector.kept + .hours(1), steps: 2)
        let collector = RequestGarbageCollector(charity.services.database)
        var place = try await collector.step().next
        while place != nil { place = try await collector.step(from: place).next }
    }

    /// Returns the names of the tables that have one of some words in a key or a value.
    func tables(containing words: [String]) throws -> Set<String> {
        let catalog = TableCatalog(Capabilities.all)
        var names: Set<String> = []
        for item in world.server.backend.contents {
            var bytes = item.key
            if case .bytes(let value) = item.entry.content { bytes += value }
            let text = String(decoding: bytes.map { $0 < 0x80 ? $0 : 0x20 }, as: UTF8.self).lowercased()
            guard words.contains(where: text.contains) else { continue }
            names.insert(catalog.declarations[try require(catalog.position(of: KeyReader(item.key)))].name)
        }
        return names
    }

    /// Returns the lists, searches, queries and exports in which staff still find a mark.
    func markedViews() async throws -> [String] {
        var texts: [String: String] = [:]
        let lists = [
            "/gifts", "/gifts.csv", "/donors", "/donors.csv", "/duplicate-donors", "/recurring-gifts", "/books.csv",
            "/activity",
        ]
        for uri in lists.map({ world.uri + $0 }) + ["/v1/events/\(charity.event)/donations", "/v1/notifications"] {
            let response = try await world.get(uri)
            expectEqual(response.status, 200, "\(uri)")
            texts[uri] = response.text
        }
        for list in ["/gifts", "/donors"] {
            for query in ["q=quixote", "q=toboso"] {
                let found = try await world.get("\(world.uri)\(list)?\(query)").json["items"].array
                expectEqual(found, [], "\(list)?\(query)")
            }
        }
        for query in ["select donor, message from all_gifts", "select donor from recurring_gifts"] {
            let result = try await world.post("/v1/queries", #"{"query": "\#(query)"}"#)
            expectEqual(result.status, 200, "\(result.text)")
            texts[query] = result.text
        }
        let browser = try await world.browser(world.owner)
        let root = "/organizations/\(world.organization)"
        for address in [
            page, root + "/donors", root + "/gifts", "/organize/\(charity.event)", "/events/\(charity.event)",
        ] {
            texts[address] = try await browser.open(address).html
        }
        return texts.filter { Self.hasMark($0.value) }.keys.sorted()
    }
}
