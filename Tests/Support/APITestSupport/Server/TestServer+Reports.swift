import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import APIRequestHandling
@testable import APISiteServices
@testable import DomainCore

extension TestServer.Client {
    /// Runs the due jobs of reports, and no others.
    func runReportJobs() async throws {
        let registry = try require(platform).registry
        let handlers = JobHandlers(registry.jobHandlers.filter { $0.kind.name.hasPrefix("report") })
        try await JobWorkers(registry.services, handlers, .init(sleep: { _ in })).drain()
    }

    /// Creates an event of the user's, to which they give 12.50 USD, and returns its id.
    @discardableResult
    func giveToOwnEvent(_ user: TestUser) async throws -> String {
        let headers: HTTPFields = [.authorization: user.authorization, .idempotencyKey: "gift"]
        let made = try await send(.post, "/v1/events", headers, body: #"{"name": "Well", "currency": "USD"}"#)
        let event = try require(made.json["id"].string)
        let topUp = #"{"amount": 1250, "currency": "USD", "source": "tok_ok"}"#
        _ = try await send(.post, "/v1/wallet/top-ups", headers, body: topUp)
        let gift =
            #"{"allocations": [{"eventId": "\#(event)", "amount": 1250}], "currency": "USD", "#
            + #""source": {"type": "wallet"}, "message": "<b>Grüße</b>"}"#
        try await expectEqual(send(.post, "/v1/donations", headers, body: gift).status, 201)
        return event
    }
}
