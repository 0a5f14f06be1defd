import Domain
import Foundation
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import APIPageFramework
@testable import APIRequestHandling
@testable import APITestSupport

/// The response to a write shows its record, and so does a form that is returned with an error.
extension MarkerCrawl {
    /// Sends every write and form that names a record, the script's lines for outsiders, and a query of each table.
    mutating func write(as readers: [Reader]) async throws {
        let scripted = try scriptedBodies()
        let contract = try require(scene.base.client.contract)
        for route in map.writes {
            let usual = route.isPage ? scene.values["form", default: []] : [""]
            let bodies = scripted["\(route.method) \(route.path)"] ?? (route.path.contains("{") ? usual : [])
            for body in bodies.map({ route.operation?.smallestBody(with: $0, contract) ?? $0 }) {
                for path in map.paths(of: route, scene.values) {
                    for reader in readers { try await send(body, to: path, route, as: reader) }
                }
            }
        }
    }

    private func scriptedBodies() throws -> [String: [String]] {
        var bodies: [String: [String]] = [:]
        for step in scene.steps where step.caller == "outsiders" {
            let operation = try require(scene.base.writes.operation(of: step), "\(step.origin)")
            bodies[operation.methodAndPath, default: []].append(try scene.base.filled(step.body))
        }
        bodies["POST /v1/queries"] = try QueryTable.allCases.flatMap { table in
            let query = "select \(table.columns.map(\.name).joined(separator: ", ")) from \(table.rawValue)"
            return try [
                #"{"query": "\#(query)"}"#, scene.base.filled(#"{"query": "\#(query)", "organizationId": "$org"}"#),
            ]
        }
        return bodies
    }

    /// Makes a request, and undoes what it has written.
    private mutating func send(
        _ content: String,
        to path: String,
        _ route: SiteMap.Route,
        as reader: Reader
    ) async throws {
        var headers = reader.headers(for: route)
        var body = content
        if let operation = route.operation {
            if operation.hasVersion {
                headers[.ifMatch] = try await scene.client.send(.get, path, headers).head.headerFields[.eTag] ?? "\"1\""
            }
            headers[.contentType] = operation.body?.mediaType
            headers[.idempotencyKey] = UUID().uuidString
        } else {
            headers[.contentType] = "application/x-www-form-urlencoded"
            headers[.fetchSite] = "same-origin"
            body += "&token=\(reader.formToken)&attempt=\(UUID())"
        }
        let backend = scene.base.backend
        let start = try await scene.base.database.snapshot().timestamp
        let commits = backend.commits
        let reply = try await scene.client.send(route.method, path, headers, body: body)
        try inspect(reply, to: path + body, from: "\(route.method):\(route.path)", as: reader.name)
        if backend.commits != commits { backend.revert(to: start) }
    }
}
