extension BackupFollower {
    /// In intervals. Each attempt may make the cluster scan for changes.
    private static let maxBackoff = 6
    private static let lastStepTimeout = Duration.seconds(10)

    /// Follows until the task is cancelled, and then stores a last checkpoint.
    ///
    /// - Throws: Only if the first step fails, which usually means that an option is wrong.
    package func run() async throws {
        try await step()
        var delay = options.interval
        var hasFailed = false
        var began = ContinuousClock.now
        while (try? await Task.sleep(until: began + delay)) != nil {
            began = .now
            do {
                try await step()
                if hasFailed { notice("The backup goes on.") }
                (delay, hasFailed) = (options.interval, false)
            } catch  where !Task.isCancelled {
                notice("No checkpoint was stored: \(error)")
                (delay, hasFailed) = (min(delay * 2, options.interval * Self.maxBackoff), true)
            } catch {}
        }
        await finish()
    }

    private func finish() async {
        // A task of its own, because this one is cancelled.
        let last = Task { try await step(beginsFull: false) }
        let timer = Task {
            try await Task.sleep(for: Self.lastStepTimeout)
            last.cancel()
        }
        if case .failure(let error) = await last.result { notice("No last checkpoint was stored: \(error)") }
        timer.cancel()
        await cancelFullBackup()
    }
}
