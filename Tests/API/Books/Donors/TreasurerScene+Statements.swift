import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

/// A question about a line of an imported file that staff have not answered.
struct OpenQuestion: Equatable {
    let line: Int?
    let topic: String?
    let proposal: String?
}

/// A row whose effect remains after its import was undone.
struct KeptRow: Equatable {
    let amount: Int
    let reason: String?
}

/// A gift's donor, and its amount after refunds.
struct NetGift: Equatable {
    let donor: String?
    let amount: Int
}

extension ReadJSON {
    var netGift: NetGift {
        NetGift(donor: self["donor"]["name"].string, amount: (self["amount"].int ?? 0) - (self["refunded"].int ?? 0))
    }
}

/// Imports of bank statements. An import is passed around as its path in the API.
extension TreasurerScene {
    static let statementHeader = "Date,Name,Reference,Paid in,Paid out,Balance"

    func previewStatement(
        _ rows: [String],
        header: String = statementHeader,
        to cause: String? = nil
    ) async throws -> String {
        let file = ([header] + rows).joined(separator: "\n")
        return try await "/v1/imports/" + create(uri + "/imports?eventId=\(cause ?? event)", file)
    }

    @discardableResult
    func json(_ method: HTTPRequest.Method, _ path: String, _ body: String? = nil) async throws -> ReadJSON {
        let response = try await client.send(method, path, as: tess, body: body)
        try requireComparison(response.status, <, 300, "\(path): \(response.text)")
        return response.status == 204 ? .null : response.json
    }

    func openQuestions(of upload: String) async throws -> [OpenQuestion] {
        try await (json(.get, upload + "/rows?select=open")["items"].array ?? []).map {
            OpenQuestion(line: $0["line"].int, topic: $0["question"].string, proposal: $0["proposal"].string)
        }
    }

    /// Confirms an import, which must have no open question after the answers.
    @discardableResult
    func confirmStatement(_ upload: String, _ answers: String = #""acceptProposals": true"#) async throws -> String {
        let preview = try await json(.patch, upload, #"{"bank": true, \#(answers)}"#)
        expectEqual(preview["plan"]["warnings"].array, [])
        try await create(upload + "/confirm")
        let status = try await json(.get, upload)["status"].string
        expectEqual(status, "done")
        return upload
    }

    /// Confirms an import that must ask nothing and change nothing.
    func expectNoEffect(of upload: String, sourceLocation: SourceLocation = #_sourceLocation) async throws {
        let preview = try await json(.get, upload)
        let before = try await everything(Self.march)
        expectEqual(preview["questions"].array, [], sourceLocation: sourceLocation)
        expectEqual(preview["plan"]["warnings"].array, [], sourceLocation: sourceLocation)
        expectEqual(preview["plan"]["bookable"].int, 0, sourceLocation: sourceLocation)
        expectEqual(preview["errorCount"].int, 0, sourceLocation: sourceLocation)
        try await create(upload + "/confirm")
        let after = try await everything(Self.march)
        expectEqual(after, before, sourceLocation: sourceLocation)
    }

    /// Returns the amount and the reason of each payment that stays.
    @discardableResult
    func undoStatement(_ upload: String) async throws -> [KeptRow] {
        try await create(upload + "/undo")
        let undone = try await json(.get, upload)
        expectEqual(undone["status"].string, "undone")
        return (undone["kept"].array ?? [])
            .map { KeptRow(amount: $0["amount"].int ?? 0, reason: $0["reason"].string) }
            .sorted { $0.amount < $1.amount }
    }

    /// Returns the gifts that are not void, sorted by donor and then by amount.
    func validGifts() async throws -> [NetGift] {
        try await items("/gifts").filter { $0["void"] != .bool(true) }
            .map(\.netGift)
            .sorted { ($0.donor ?? "", $0.amount) < ($1.donor ?? "", $1.amount) }
    }

    @discardableResult
    func recordTransfer(
        _ amount: Int,
        from name: String,
        on date: String = "2031-03-05"
    ) async throws -> (gift: String, donor: String) {
        let body = """
            {"eventId": "\(event)", "amount": \(amount), "date": "\(date)", "method": "transfer", "donor": {"name": "\(name)"}}
            """
        let made = try await post(uri + "/offline-gifts", body).json
        return try (require(made["id"].string), require(made["contactId"].string))
    }

    func importPage(_ upload: String) -> String { "/organizations/\(organization)" + upload.dropFirst("/v1".count) }
}
