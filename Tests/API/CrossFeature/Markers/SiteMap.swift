import Foundation
import HTTPTypes
import Testing

@testable import API
@testable import APIPageFramework
@testable import APIRequestHandling
@testable import APITestSupport

/// The router's routes and pages, and the addresses under which a scene's records appear in them.
struct SiteMap {
    struct Route {
        let method: HTTPRequest.Method
        let path: String
        /// Nil for a page.
        let operation: APIRequestHandling.Operation?
        let segments: [String]

        init(_ method: HTTPRequest.Method, _ path: String, _ operation: APIRequestHandling.Operation? = nil) {
            self.method = method
            self.path = path
            self.operation = operation
            segments = path.split(separator: "/").map(String.init)
        }

        var isPage: Bool { operation == nil }
    }

    let reads: [Route]
    let writes: [Route]
    private let contract: Contract

    init(_ service: HTTPService) {
        var all = service.chapters.flatMap(\.operations).map { Route($0.method, $0.path, $0) }
        for page in Pages.routes(service.pageServices) {
            if page.show != nil { all.append(Route(.get, page.path)) }
            if page.send != nil { all.append(Route(.post, page.path)) }
        }
        // Literal paths take precedence over parameters.
        all.sort { $0.path < $1.path }
        reads = all.filter { $0.method == .get }
        writes = all.filter { $0.method != .get }
        contract = Contract.of(service)
    }

    func route(of address: String) -> Route? {
        let segments = address.prefix { $0 != "?" }.split(separator: "/").map(String.init)
        return reads.first { route in
            route.segments.count == segments.count
                && route.segments.elementsEqual(segments) { $0 == $1 || $0.hasPrefix("{") }
        }
    }

    /// Fills in every combination of values. A parameter without any gets an id that does not exist.
    func paths(of route: Route, _ values: [String: [String]]) -> [String] {
        guard !route.segments.isEmpty else { return ["/"] }
        return zip([""] + route.segments, route.segments).reduce([""]) { paths, pair in
            let (parent, segment) = pair
            let choices = segment.hasPrefix("{") ? values[parent + "/"] ?? values[segment] ?? ["5"] : [segment]
            return paths.flatMap { path in choices.map { "\(path)/\($0)" } }
        }
    }

    /// Returns a query for each value of each documented filter, alone and within the organization.
    func queries(of route: Route, _ values: [String: [String]]) -> [String] {
        guard !route.isPage else { return [""] }
        let parameters = contract.operation(.get, route.path)?["parameters"].array ?? []
        // A long poll would wait for a change.
        if parameters.contains(where: { $0["name"].string == "waitSeconds" }) { return ["?waitSeconds=0"] }
        var filters: [String] = []
        for parameter in parameters.map(contract.resolved) where parameter["in"].string == "query" {
            let name = parameter["name"].string ?? ""
            let schema = contract.resolved(parameter["schema"])
            let listed = (schema["enum"].array ?? schema["x-extensible-enum"].array)?.compactMap(\.string)
            let flags = schema["type"].string == "boolean" ? ["true", "false"] : nil
            guard let choices = values["?" + name] ?? listed ?? flags else {
                Issue.record("scene.txt needs `values ?\(name)` for \(route.path)")
                continue
            }
            filters += choices.map { "\(name)=\($0)" }
        }
        let scopes = filters.filter { $0.hasPrefix("organizationId=") }
        let scoped = filters.filter { !scopes.contains($0) }.flatMap { filter in scopes.map { "\($0)&\(filter)" } }
        return [""] + (filters + scoped).map { "?" + $0 }
    }

    /// Returns the paths of the free-text members of a route's body. A body that is not JSON is one member, `body`.
    func textFields(of route: Route) -> Set<String> {
        let content = contract.operation(route.method, route.path)?["requestBody"]["content"].object ?? [:]
        return Set(content.flatMap { $0.key.hasSuffix("json") ? textFields(in: $0.value["schema"], at: []) : ["body"] })
    }

    private func textFields(in reference: ReadJSON, at path: [String]) -> [String] {
        guard reference.object != nil else { return [] }
        let schema = contract.resolved(reference)
        let variants = ["oneOf", "anyOf", "allOf"].flatMap { schema[$0].array ?? [] }
        var fields = (variants + [schema["items"], schema["additionalProperties"]]).flatMap {
            textFields(in: $0, at: path)
        }
        for (name, member) in schema["properties"].object ?? [:] { fields += textFields(in: member, at: path + [name]) }
        let isText = (schema["type"].array ?? [schema["type"]]).contains(.string("string"))
        let isFree = ["enum", "x-extensible-enum", "const", "pattern"].allSatisfy { schema[$0] == .null }
        if isText, isFree, schema["format"].string?.hasPrefix("date") != true {
            fields.append(path.joined(separator: "."))
        }
        return fields
    }
}
