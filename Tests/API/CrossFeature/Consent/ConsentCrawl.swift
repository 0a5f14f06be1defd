import Domain
import DomainHarness
import Foundation
import HTTPTypes
import HummingbirdTesting
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

/// Reads everything that Mia's organization can read or is sent, and notes where Zelda's marks appear.
///
/// Routes, pages, query tables and reports come from their catalogs. Event streams do not end, and are left out.
struct ConsentCrawl {
    private var scene: ConsentScene
    private var api: DispatchScene { scene.api }
    /// The marks by source: a path pattern, a link, or a name such as `query tickets`.
    private(set) var found: [String: Set<String>] = [:]
    /// The sources that were read successfully.
    private(set) var sources: Set<String> = []

    init(_ scene: ConsentScene) async throws {
        self.scene = scene
        try await readQueriesAndReports()
        try await readRoutes()
        try await readPages()
        try await searchGuests()
        try await readOutbox()
    }

    private mutating func readQueriesAndReports() async throws {
        for table in QueryTable.allCases {
            let query = "select \(table.columns.map(\.name).joined(separator: ", ")) from \(table.rawValue)"
            let response = try await api.post("/v1/queries", as: api.mia, #"{"query": "\#(query)", \#(scene.owner)}"#)
            try requireComparison(response.status, ==, 200, "\(response.text)")
            try inspect(response.bytes, from: "query \(table.rawValue)")
        }
        for report in DefaultReport.allCases {
            for format in ["csv", "pdf"] {
                let body = #"{"report": "\#(report.rawValue)", "format": "\#(format)", \#(scene.owner)}"#
                try await scene.create("report", "/v1/reports", body)
                try await api.client.runReportJobs()
                let file = try await api.get("/v1/reports/\(scene.ids["report"]?.last ?? "")/file", as: api.mia)
                try requireComparison(file.status, ==, 200, "\(file.text)")
                try inspect(file.bytes, from: "report \(format)")
            }
        }
    }

    private mutating func readRoutes() async throws {
        for (method, pattern) in api.server.service.routes where method == .get && pattern.hasPrefix("/v1/") {
            let queries = pattern.contains("{") ? [""] : ["", "?organizationId=" + scene["organization"]]
            for path in paths(pattern) {
                for query in queries {
                    try await read(path + query, [.authorization: api.mia.authorization], as: pattern)
                }
            }
        }
    }

    /// Also follows links, which lead to ids and query parameters that the scene does not know.
    private mutating func readPages() async throws {
        let session = try require(try await scene.browser("mia").session)
        var pending = api.server.service.pages.filter { $0.method == .get }.flatMap { page in
            paths(page.path).map { (address: $0, source: page.path) }
        }
        var seen = Set(pending.map(\.address))
        while let (address, source) = pending.popLast() {
            let html = try await read(address, [.cookie: "gala=" + session, .accept: "text/html"], as: source)
            for part in html.components(separatedBy: " href=\"/").dropFirst() {
                let link = "/" + part.prefix { !"\"#".contains($0) }.replacing("&amp;", with: "&")
                // A calendar has links without end, so one value of each parameter is enough.
                let shape = link.split(separator: "&").map { $0.prefix { $0 != "=" } }.joined(separator: "&")
                if ["/assets/", "/docs", "lang="].contains(where: link.contains) { continue }
                if seen.insert(shape).inserted { pending.append((link, link)) }
            }
        }
    }

    /// A match would confirm a guess even if the result showed no mark.
    private mutating func searchGuests() async throws {
        for mark in ConsentScene.marks {
            let response = try await api.get("/v1/events/\(scene["event"])/guests?q=\(mark)", as: api.mia)
            if response.json["items"].array != [] { found["guest search", default: []].insert(mark) }
        }
    }

    private mutating func readOutbox() async throws {
        try await api.runJobs()
        for post in scene.outbox.posts.withLockedValue({ $0 }) { try inspect(post.body, from: "webhook") }
        for mail in scene.outbox.accepted.withLockedValue({ $0 }) where mail.recipient != ConsentScene.email {
            try inspect(Array(mail.unfolded.utf8), from: "mail")
            for part in String(decoding: mail.message, as: UTF8.self).components(separatedBy: "\r\n\r\n") {
                guard let file = Data(base64Encoded: part.prefix { $0 != "-" }.filter { !$0.isNewline }), !file.isEmpty
                else { continue }
                try inspect(Array(file), from: "mail attachment")
            }
        }
    }

    /// Fills each parameter with the scene's ids of that name, or else with the organization's, and also with Zelda's.
    private func paths(_ pattern: String) -> [String] {
        if ["/feed", "/live", "/associate/offers", "**"].contains(where: pattern.hasSuffix) { return [] }
        let paths = pattern.split(separator: "/").reduce([""]) { paths, segment in
            guard segment.hasPrefix("{") else { return paths.map { "\($0)/\(segment)" } }
            let known = scene.ids[String(segment.dropFirst().dropLast())] ?? [scene["organization"]]
            return Set(known.prefix(2) + [scene.zelda.id]).sorted().flatMap { id in paths.map { "\($0)/\(id)" } }
        }
        return pattern == "/" ? [pattern] : paths
    }

    @discardableResult
    private mutating func read(_ uri: String, _ headers: HTTPFields, as source: String) async throws -> String {
        let raw = try await api.client.client.executeRequest(uri: uri, method: .get, headers: headers, body: nil)
        let response = APIResponse(response: raw)
        expectNotContains([429, 500], response.status, "\(uri)")
        try inspect(Array(response.headers.map(\.value).joined().utf8), from: source, isSuccess: false)
        try inspect(response.bytes, from: source, isSuccess: response.status == 200)
        return response.status == 200 ? response.text : ""
    }

    private mutating func inspect(_ bytes: [UInt8], from source: String, isSuccess: Bool = true) throws {
        if isSuccess { sources.insert(source) }
        var text = String(decoding: bytes, as: UTF8.self)
        if text.hasPrefix("%PDF") { text = try StatementScene.text(ofPDF: Data(bytes)) }
        if text.hasPrefix("BEGIN:VCALENDAR") { text = text.replacing("\r\n ", with: "") }
        let folded = text.lowercased()
        for mark in ConsentScene.marks where folded.containsBytes(of: mark) { found[source, default: []].insert(mark) }
    }
}

extension String {
    /// Much faster than `contains`, which compares characters.
    func containsBytes(of part: String) -> Bool { Data(utf8).range(of: Data(part.utf8)) != nil }
}
