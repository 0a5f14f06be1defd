import HTTPTypes
import NIOCore

@testable import API
@testable import APIDocumentation
@testable import APIRequestHandling
@testable import APITestSupport

/// The documented operations that are not reads.
struct WriteOperations: Sendable {
    let all: [APIRequestHandling.Operation]
    private let segments: [[Substring]]

    init(_ server: TestServer) {
        // Literal paths take precedence over parameters.
        all = server.service.chapters.flatMap(\.operations).filter { !$0.isRead }.sorted { $0.path < $1.path }
        segments = all.map { $0.path.split(separator: "/") }
    }

    func operation(of step: WriteStep) -> APIRequestHandling.Operation? {
        let path: Substring = "/v1\(step.target)".prefix { $0 != "?" }
        let wanted: [Substring] = path.split(separator: "/")
        func fits(_ pattern: Substring, _ segment: Substring) -> Bool { pattern == segment || pattern.hasPrefix("{") }
        for (operation, pattern) in zip(all, segments) where operation.method.rawValue == step.verb {
            if pattern.elementsEqual(wanted, by: fits) { return operation }
        }
        return nil
    }
}

extension APIRequestHandling.Operation {
    var methodAndPath: String { "\(method.rawValue) \(path)" }

    /// Completes some members of a JSON object with the required ones of the documented example.
    func smallestBody(with members: String, _ contract: Contract) -> String {
        guard let (schema, input) = body?.describe() else { return members }
        let example = ReadJSON(Array(JSON(input).text.readableBytesView))
        let required = contract.resolved(ReadJSON(Array(schema.json.text.readableBytesView)))["required"].array ?? []
        guard var object = ReadJSON(Array((members.isEmpty ? "{}" : members).utf8)).object else { return members }
        for name in required.compactMap(\.string) where object[name] == nil { object[name] = example[name] }
        return ReadJSON.object(object).text
    }
}
