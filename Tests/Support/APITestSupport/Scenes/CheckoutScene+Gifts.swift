import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices

/// The organizer's view of the gifts.
extension CheckoutScene {
    var organizationPath: String { "/v1/organizations/\(organizer.id)" }
    var currentDay: CalendarDate { CalendarDate(daysSince1970: Int(now / 86_400_000)) }

    /// Sends a request that must succeed; a POST if it has a body.
    @discardableResult
    func asOrganizer(_ path: String, _ body: String? = nil, key: String? = nil) async throws -> APIResponse {
        var headers: HTTPFields = [.authorization: organizer.authorization]
        headers[.idempotencyKey] = key
        let response = try await client.send(
            body == nil ? .get : .post,
            path,
            headers,
            body: body.map { Array($0.utf8) }
        )
        try requireComparison(response.status, <, 300, "\(path): \(response.text)")
        return response
    }

    @discardableResult
    func recordCheque(_ amount: Int, on day: CalendarDate? = nil, _ more: String = "") async throws -> String {
        let body =
            #"{"eventId": "\#(event)", "amount": \#(amount), "date": "\#(day ?? currentDay)", "method": "cheque"\#(more)}"#
        return try require(try await asOrganizer(organizationPath + "/offline-gifts", body).json["id"].string)
    }

    /// Returns the amounts on all pages of the list of gifts.
    func giftAmounts(_ query: String) async throws -> [Int] {
        var found: [Int] = []
        var cursor: String? = ""
        while let after = cursor {
            let page = try await asOrganizer(organizationPath + "/gifts?" + query + after).json
            found += try require(page["items"].array).compactMap { $0["amount"].int }
            cursor = page["nextCursor"].string.map { "&cursor=\($0)" }
        }
        return found
    }

    /// Gives by card, and runs the jobs that follow.
    @discardableResult
    func donate(_ amount: Int, _ members: String = "", key: String) async throws -> APIResponse {
        let answer = try await give(amount, Self.card("tok_ok") + members, key: key)
        try await runJobs(after: .seconds(4), steps: 2)
        return answer
    }
}
