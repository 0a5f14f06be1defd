import Foundation
import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

extension DonorScene {
    /// Reads a file in `Exports`.
    static func sampleExport(_ name: String) throws -> [UInt8] {
        Array(
            try Data(
                contentsOf: URL(fileURLWithPath: #filePath).deletingLastPathComponent().appendingPathComponent(
                    "Exports/\(name)"
                )
            )
        )
    }

    func correctImport(_ preview: APIResponse, _ body: String) async throws -> APIResponse {
        try await client.send(.patch, "/v1/imports/\(preview.json["id"].string ?? "")", as: tess, body: body)
    }

    func importRows(_ preview: APIResponse, _ selection: String = "all") async throws -> [ReadJSON] {
        let path = "/v1/imports/\(preview.json["id"].string ?? "")/rows?select=\(selection)&limit=100"
        return try require(try await get(path).json["items"].array)
    }

    func answerRows(_ preview: APIResponse, _ answers: [Int: String]) async throws -> APIResponse {
        let list = answers.map { #"{"line": \#($0), "answer": "\#($1)"}"# }.joined(separator: ", ")
        let response = try await correctImport(preview, #"{"answers": [\#(list)]}"#)
        try requireComparison(response.status, ==, 200, "\(response.text)")
        return response
    }

    /// The exports of gifts and donors, and the books of 2024. A receipt that is replaced never gets its number back.
    func books() async throws -> [String] {
        var texts: [String] = []
        for part in ["/gifts.csv", "/donors.csv", "/books.csv?from=2024-01-01&to=2024-12-31"] {
            let response = try await get(root + part)
            try requireComparison(response.status, ==, 200, "\(part): \(response.text)")
            texts.append(response.text.replacing(#/R-\d+/#, with: "R"))
        }
        return texts
    }

    /// Ticks the open values that begin with one of the texts, and unticks the other open ones.
    func answerImport(_ preview: APIResponse, ticking ticked: [String]) async throws -> APIResponse {
        let open = (preview.json["values"].array ?? []).filter { $0["needsAnswer"] == .bool(true) }
        let choices = open.map { value in
            let isTicked = ticked.contains { value["value"].string?.hasPrefix($0) == true }
            return #"{"id": "\#(value["id"].string ?? "")", "include": \#(isTicked)}"#
        }
        return try await correctImport(preview, #"{"values": [\#(choices.joined(separator: ", "))]}"#)
    }

    /// Imports lines that need no answer, and returns the numbers of booked, updated and skipped rows.
    @discardableResult
    func importLines(_ lines: String...) async throws -> [Int?] {
        let done = try await finish(upload(lines.joined(separator: "\n").utf8))
        expectEqual(done["status"].string, "done")
        return ["booked", "updated", "skipped"].map { done["progress"][$0].int.map { Int($0) } }
    }

    /// Moves the organization to New York and the clock past the dates of the sample exports, and returns a new cause.
    func causeInNewYork(currency: String) async throws -> String {
        try await runJobs(after: .seconds(365 * 86_400))
        let moved = try await client.send(.put, root + "/profile", as: tess, body: #"{"timeZone": "America/New_York"}"#)
        expectEqual(moved.status, 200, "\(moved.text)")
        let body = #"{"name": "A roof", "currency": "\#(currency)", "organizationId": "\#(organization)"}"#
        return try require(try await post("/v1/events", body).json["id"].string)
    }
}
