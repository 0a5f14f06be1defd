import APIRequestHandling
import DomainAPIKeys
import KVService

extension EtcdAPI {
    /// How long an idle watch outlives its API key.
    private static let pageWait = Duration.seconds(2)

    /// Returns a watch's next commits, or none after a short wait. Keep the result until they are sent.
    func nextPage(of watch: inout Watch, in view: NamespaceView, for caller: Caller?) async throws -> SharedCommits {
        try Task.checkCancellation()
        // After a shortage of memory it reads the page again, because keeping it would take that memory.
        let page = try await retryingDuringOutage {
            var advanced = watch
            let page = try await view.shares.share(advanced.nextEnvelopes(wait: Self.pageWait).commits)
            watch = advanced
            return page
        }
        try Task.checkCancellation()
        if let caller, await authentication.isRevoked(caller) { throw EtcdError.invalidToken }
        return page
    }
}
