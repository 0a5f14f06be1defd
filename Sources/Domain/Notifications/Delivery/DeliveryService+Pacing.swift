import DomainCore

/// Decides when deliveries are attempted.
extension DeliveryService {
    /// The attempts of a throttled email that are spaced only by the ``SendingRate``. Later ones back off as usual, in
    /// case the server refuses just this email.
    private static let pacedAttempts = 12
    /// How often a delivery checks whether its ended webhook was enabled again. Each check counts as a failure in the
    /// ``CircuitBreaker``, so that many waiting deliveries cause only one check per pause.
    private static let endedWebhookDelay = Duration.minutes(5)

    /// Returns a lane's limit. Emails wait for a connection in order, so only a few bulk emails may be ahead of a
    /// receipt.
    func maxConcurrency<Lane: DeliveryLane>(of lane: Lane.Type) -> Int {
        Lane.mailPriority == .bulk ? min(Lane.maxConcurrency, 2 * settings.mailConnections) : Lane.maxConcurrency
    }

    func paced<Lane: DeliveryLane>(_ handler: JobHandler, in lane: Lane.Type) -> JobHandler {
        guard let priority = Lane.mailPriority else { return handler }
        let limited = handler.paced { [providers] wanted in await providers.admitMails(wanted, priority) }
        switch priority {
        case .account: return limited
        case .transactional: return limited.yieldingToRequests().sharingCommits()
        case .bulk: return limited.yieldingToRequests()
        }
    }

    func record(_ result: CallResult, from provider: DeliveryProvider?, _ destination: UInt64, _ run: JobRun) async {
        guard let provider else { return await circuitBreaker.recordResult(destination, result, run.now) }
        let party = await providers.record(result, from: provider)
        await circuitBreaker.recordResult(destination, result, run.now, party: party)
    }

    func delay(after tries: Int, _ result: CallResult, _ id: DeliveryID, _ channel: Channel) -> Duration {
        if result == .webhookHasEnded { return Self.endedWebhookDelay }
        let isThrottled = channel == .email && DeliveryProvider.mail.party(of: result) == .throttle
        let failures = isThrottled ? tries - Self.pacedAttempts : tries
        guard failures > 0 else { return .milliseconds(250) }
        let place = JobIdentity(kind: 0, subject: id.rawValue, revision: 0)
        let backoff = Backoff.delay(after: failures, first: .seconds(settings.firstRetrySeconds), of: place)
        guard case .refusedForNow(_, let retryAfter?) = result else { return backoff }
        return min(max(backoff, retryAfter), Backoff.longest)
    }
}
