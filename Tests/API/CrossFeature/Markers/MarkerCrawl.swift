import Domain
import Foundation
import HTTPTypes
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport

/// Reads the whole site as one reader after another, and notes where each finds which markers.
struct MarkerCrawl {
    typealias Reader = MarkerScene.Reader
    private typealias Target = (route: SiteMap.Route, address: String)

    let scene: MarkerScene
    let map: SiteMap
    let markers: Markers
    private var feeds: [MarkerScene.OpenFeed]
    /// The router's addresses, and the links that earlier readers were shown.
    private var targets: [Target] = []
    private var knownVariants: Set<String> = []
    private var readAddresses: Set<String> = []
    /// The sources by reader and marker.
    private(set) var found: [String: [String: Set<String>]] = [:]
    /// The routes that gave somebody a successful response.
    private(set) var readRoutes: Set<String> = []

    init(_ scene: MarkerScene) {
        self.scene = scene
        markers = scene.markers
        feeds = scene.feeds
        map = scene.map
        for route in map.reads {
            let queries = map.queries(of: route, scene.values)
            for path in map.paths(of: route, scene.values) { targets += queries.map { (route, path + $0) } }
        }
        knownVariants = Set(targets.flatMap(Self.variants))
    }

    mutating func read(as reader: Reader, isEntitled: Bool) async throws {
        var links = try await readMail(of: reader.name)
        var pending = targets
        var seenLinks = Set<String>()
        var seenVariants = knownVariants
        let ownID = scene.base.variables[reader.name, default: ""]
        while true {
            for link in links where seenLinks.insert(link).inserted {
                guard let route = map.route(of: link) else { continue }
                let variants = Self.variants(of: (route, link))
                // The pages of a personal organization are read only by its user, and without filters.
                let isPersonal = link.split { $0 == "/" || $0 == "?" }.contains { $0 == ownID }
                if seenVariants.isSuperset(of: variants) || isPersonal && (isEntitled || variants.count > 1) {
                    continue
                }
                // An entitled reader's lists lead to every record, of which the script has chosen enough.
                if isEntitled, !seenVariants.contains(variants[0]), readRoutes.contains(route.path) { continue }
                seenVariants.formUnion(variants)
                pending.insert((route, link), at: 0)
                // A link with a secret stands for the reader who was given it.
                let hasSecret = scene.values["link-secrets", default: []].contains(where: (route.path + link).contains)
                if isPersonal || hasSecret { continue }
                targets.append((route, link))
                knownVariants.formUnion(variants)
            }
            guard let target = pending.popLast() else { return }
            links = try await read(target, as: reader, isEntitled: isEntitled)
        }
    }

    /// Returns the path, and a key for each filter of the route within the organization, event or other outermost record.
    ///
    /// Values with digits count as one, because a calendar has links without end.
    private static func variants(of target: Target) -> [String] {
        let parts = target.address.split { $0 == "?" || $0 == "&" }
        let record = zip(target.route.segments, parts[0].split(separator: "/")).first { $0.0.hasPrefix("{") }?.1 ?? ""
        let filters = parts.dropFirst().filter { !$0.hasPrefix("lang=") && !$0.hasPrefix("next=") }.map { filter in
            filter.contains(where: \.isNumber) ? filter.prefix { $0 != "=" } : filter
        }
        return [String(parts[0])] + filters.map { "\(target.route.path) \(record) \($0)" }
    }

    /// Returns the links in the response.
    private mutating func read(_ target: Target, as reader: Reader, isEntitled: Bool) async throws -> [String] {
        let (route, address) = target
        let hasParameters = route.path.utf8.contains(UInt8(ascii: "{"))
        // These routes ignore the caller, so the visitor reads them for everybody.
        if route.operation?.access == .nobody, !hasParameters, reader.authorization != nil { return [] }
        if isEntitled, route.isPage, hasParameters, readAddresses.contains(address) { return [] }
        // An open feed keeps polling, and one that has sent an event is enough for the positive control.
        if isEntitled, feeds.contains(where: { $0.route == route.path && $0.body.hasEvent }) { return [] }
        let reply = try await scene.client.send(.get, address, reader.headers(for: route))
        if reply.isFeed {
            feeds.append(.init(reader: reader.name, route: route.path, body: reply.body))
            for id in scene.values["last-event-id", default: []] where !route.isPage {
                let resumed = try await scene.client.send(
                    .get,
                    address,
                    reader.headers(for: route) + [.init(name: .lastEventID, value: id)]
                )
                feeds.append(.init(reader: reader.name, route: route.path, body: resumed.body))
            }
            return []
        }
        let location = reply.head.headerFields[.location]
        if reply.head.status == .ok {
            readRoutes.insert(route.path)
            readAddresses.insert(address)
        }
        // Converting a PDF starts a process, and the positive control finds its markers elsewhere.
        if isEntitled, reply.head.headerFields[.contentType] == "application/pdf" { return [] }
        let text = try inspect(reply, to: address, from: route.path, as: reader.name)
        guard reply.head.status == .ok else { return location.map { [String($0.prefix { $0 != "#" })] } ?? [] }
        return links(in: text, at: String(address.prefix { $0 != "?" }))
    }

    /// Returns the links in all mails, since those in old ones may still work.
    private mutating func readMail(of reader: String) async throws -> [String] {
        let mails = try await scene.mails(to: reader)
        for mail in mails.dropFirst(scene.earlierMailCounts[reader] ?? 0) {
            note(markers.found(in: try Markers.text(of: mail)), from: "mail:\(mail.kind ?? "")", as: reader)
        }
        return mails.flatMap { links(in: $0.text, at: "/") }
    }

    /// Searches what the feeds have sent since they were opened, once each route has sent an event to somebody.
    mutating func readFeeds() async throws {
        let routes = Dictionary(grouping: feeds, by: \.route).values
        // The limit only turns a silent feed from a hang into a failure of the positive control.
        for _ in 0..<600 where !routes.allSatisfy({ $0.contains(where: \.body.hasEvent) }) {
            try await Task.sleep(for: .milliseconds(100))
        }
        for feed in feeds {
            let text = try Markers.text(of: feed.body.data)
            if feed.body.hasEvent { readRoutes.insert(feed.route) }
            note(markers.found(in: text).subtracting(feed.earlierMarkers), from: feed.route, as: feed.reader)
        }
    }

    /// Searches the headers and the body, whatever the status. An echo of the request discloses nothing.
    @discardableResult
    mutating func inspect(
        _ reply: StreamingClient.Reply,
        to request: String,
        from source: String,
        as reader: String
    ) throws -> String {
        if [429, 500].contains(reply.head.status.code) { Issue.record("\(source) as \(reader): \(reply.head.status)") }
        let text = try Markers.text(of: reply.body.data)
        let shown = markers.found(in: reply.head.headerFields.map(\.value).joined(separator: " ") + text)
        if !shown.isEmpty { note(shown.subtracting(markers.found(in: request)), from: source, as: reader) }
        return text
    }

    private func links(in text: String, at path: String) -> [String] {
        PageLinks.all(in: text, at: path, site: scene.base.site.server.platform.site, scene.values)
    }

    private mutating func note(_ markers: Set<String>, from source: String, as reader: String) {
        for marker in markers { found[reader, default: [:]][marker, default: []].insert(source) }
    }
}
