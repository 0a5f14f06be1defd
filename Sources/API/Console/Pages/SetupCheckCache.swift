import APISiteServices

/// The latest results of this node's set-up checks. They call the payment provider, so a page view runs them only if
/// there are no results yet, or if these are older than `maxAge`.
actor SetupCheckCache {
    struct Results: Sendable {
        let checks: [SetupCheck]
        let at: Instant
    }

    private static let maxAge = Duration.minutes(5)

    private let now: @Sendable () -> Instant
    private let run: @Sendable () async -> [SetupCheck]
    private var running: Task<Results, Never>?
    private(set) var latest: Results?

    init(now: @escaping @Sendable () -> Instant, run: @escaping @Sendable () async -> [SetupCheck]) {
        self.now = now
        self.run = run
    }

    /// Runs the checks, or joins the run that is under way.
    @discardableResult func refresh() async -> Results {
        if let running { return await running.value }
        let task = Task {
            let results = Results(checks: await run(), at: now())
            latest = results
            running = nil
            return results
        }
        running = task
        return await task.value
    }

    @discardableResult func current() async -> Results {
        if let latest, now().duration(since: latest.at) < Self.maxAge { return latest }
        return await refresh()
    }

    /// Returns the previous results, if any, when a run exceeds the timeout. The run continues for the next caller.
    func current(timeout: Duration) async -> Results? {
        let timer = Task { try await Task.sleep(for: timeout) }
        Task {
            await current()
            timer.cancel()
        }
        _ = await timer.result
        return latest
    }
}
