import Domain
import TestAssertions
import Testing

@testable import APIGiving
@testable import APIRequestHandling

@Suite struct EndpointTests {
    /// Scopes are part of stored idempotency keys, so a retry after an upgrade must produce the same bytes.
    @Test func idempotencyScopesAreStable() {
        expectEqual(Endpoint.donate.idempotencyScope, "POST /v1/donations")
        expectEqual(Endpoint.requestPayout.with(EventID(17)).idempotencyScope, "POST /v1/events/17/payouts")
    }
}
