extension ContinuousBackup {
    /// In intervals. Each attempt may make the cluster scan for changes.
    private static let maxBackoff = 6
    private static let lastStepTimeout = Duration.seconds(10)

    /// Follows until the task is cancelled, and then stores a last checkpoint.
    ///
    /// - Throws: Only if the first step fails, which usually means that an option is wrong.
    package func run() async throws {
        do {
            try await step()
        } catch  where background != nil {
            // In a full destination, the read-back ends by removing the backups beyond `keep`.
            notice("No checkpoint was stored: \(error)")
            await withTaskCancellationHandler(operation: awaitBackgroundWork) { Task { await cancelBackgroundWork() } }
            try await step()
        }
        var delay = options.interval
        var hasFailed = false
        var began = ContinuousClock.now
        while (try? await Task.sleep(until: began + delay)) != nil {
            began = .now
            do {
                if try await step(), hasFailed { notice("The backup goes on.") }
                delay = options.interval
                hasFailed = false
            } catch  where !Task.isCancelled {
                notice("No checkpoint was stored: \(error)")
                delay = min(delay * 2, options.interval * Self.maxBackoff)
                hasFailed = true
            } catch {}
        }
        await finish()
    }

    private func finish() async {
        // A task of its own, because this one is cancelled.
        let last = Task { try await step(isLast: true) }
        let timer = Task {
            try await Task.sleep(for: Self.lastStepTimeout)
            last.cancel()
        }
        if case .failure(let error) = await last.result { notice("No last checkpoint was stored: \(error)") }
        timer.cancel()
        await cancelBackgroundWork()
    }
}
