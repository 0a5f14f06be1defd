import APIGiving
package import APIRequestHandling
package import APISiteServices
import HTTPTypes
package import KVStore
import NIOCore

/// Handles donations from a wallet on the fast path, without creating a task. Donations by card take the router path.
/// See ``DirectHandler``.
///
///     IDs, draft ──▶ one commit ──▶ committed: respond
///                            └────▶ otherwise: a task continues the same donation, as the route would
///
/// A class, because it is large and every closure on a donation's path would copy a struct.
package final class DirectDonationHandler: Sendable {
    /// The timeout of the single commit.
    private static let commitTimeout = Duration.seconds(5)
    /// The route that scopes idempotency keys.
    private static let route = Endpoint.donate.idempotencyScope

    private let donations: Donations
    private let database: Database
    private let authentication: Authentication
    private let limiter: RateLimiter
    private let budget: MemoryBudget
    private let series: RequestMetrics.Series
    private let path = Array(DonationRoutes.path.utf8)

    package init(
        donations: Donations,
        database: Database,
        authentication: Authentication,
        limiter: RateLimiter,
        budget: MemoryBudget,
        observation: RequestObservation
    ) {
        self.donations = donations
        self.database = database
        self.authentication = authentication
        self.limiter = limiter
        self.budget = budget
        series = observation.series(.post, DonationRoutes.path)
    }

    /// Starts handling a request. See ``DirectHandler/begin(_:of:_:)``.
    func begin(
        _ request: DirectRequest,
        of client: inout DirectClient,
        _ reply: DirectReply
    ) -> DirectReceipt? {
        let head = request.head
        guard request.has(path, at: head.target),
            1...RequestKey.keyBytesLimit ~= head.idempotencyKey.count,
            request.mayBeJSON,
            let caller = client.caller(request, authentication), let donor = caller.user
        else { return nil }
        let start = WallClock.monotonicNanoseconds()
        let bodyBytes = request.bodyRange.count
        guard bodyBytes <= DonationRoutes.bodyBytesLimit, let reservation = budget.reserve(bodyBytes) else {
            return nil
        }
        // Check the rate limit before parsing the body, so that a caller over the limit causes no work.
        let allowance = limiter.take(caller.id)
        guard allowance.isGranted else { return nil }
        guard let begun = begin(request, from: donor) else {
            limiter.giveBack(caller.id)
            return nil
        }
        let requestID = client.requestID()
        let isTaken = database.commit(begun.transaction, patience: Self.commitTimeout, trace: requestID) {
            [self] result in
            switch result {
            case .success(let timestamp): reply.give(.given(.success(begun.concluded(at: timestamp)), begun))
            case .failure(let error):
                Task { [self] in
                    let result = await RequestTrace.$id.withValue(requestID) { await resume(begun, after: error) }
                    reply.give(.given(result, begun))
                }
            }
        }
        guard isTaken else {
            limiter.giveBack(caller.id)
            return nil
        }
        return DirectReceipt(
            series: series,
            requestID: requestID,
            allowance: allowance,
            start: start,
            reservation: reservation
        )
    }

    /// Prepares the donation that the body requests. Returns nil if the router path must handle it, for example because
    /// the body is invalid or names a card.
    private func begin(_ request: DirectRequest, from donor: UserID) -> Donations.Begun? {
        guard let parsed = Self.read(request) else { return nil }
        return donations.begin(
            parsed.request.gift(from: donor, fee: donations.cardFee),
            once: RequestKey(
                caller: donor,
                route: Self.route,
                key: request.text(request.head.idempotencyKey),
                fingerprint: parsed.digest
            ),
            answer: DonationSchemas.answer
        )
    }

    private static func read(_ request: DirectRequest) -> (request: GiftRequest, digest: [UInt8])? {
        let bytes = request.bytes
        if let plain = PlainGift.read(bytes.readableBytesUInt8Span.extracting(request.bodyRange)) { return plain }
        var errors = ValidationErrors()
        guard let json = request.json,
            let gift = Body.read(json, &errors, GiftRequest.read), case .wallet = gift.source
        else { return nil }
        return (gift, BodyDigest.of(json))
    }

    /// Continues a donation whose commit was rejected or has an unknown outcome.
    private func resume(
        _ begun: Donations.Begun,
        after error: TransactionError
    ) async -> Result<IdempotentResult, any Error> {
        do { return .success(try await donations.conclude(begun, after: error)) } catch { return .failure(error) }
    }
}
