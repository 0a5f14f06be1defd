import KVStore

extension NamespaceService {
    private static let refreshInterval = Duration.milliseconds(500)
    private static let measurementInterval = Duration.seconds(5)
    private static let measurementTimeSlice = Duration.milliseconds(250)

    /// Does the node's background work until the task is cancelled or `sleep` throws.
    package func run() async {
        await withTaskGroup(of: Void.self) { group in
            group.addTask { try? await self.followCatalog() }
            group.addTask { try? await self.governLoad() }
            group.addTask { try? await self.measureNamespaces() }
            group.addTask { try? await self.purgeNamespaces() }
            group.addTask { try? await self.recordQuietRanges() }
            await group.next()
            group.cancelAll()
        }
    }

    /// Reports an error that neither an unavailable store nor a race explains.
    func report(_ error: any Error) {
        if case .unreadable? = error as? TransactionError { options.report(error) }
        if case .invalid? = error as? TransactionError { options.report(error) }
    }

    /// Keeps the cache fresh, and one ``ExpiryWorker`` running for each namespace.
    private func followCatalog() async throws {
        try await withThrowingDiscardingTaskGroup { group in
            var running: [NamespaceRuntime] = []
            while true {
                do { try await refresh() } catch { report(error) }
                running.removeAll(where: \.isRetired)
                let views = lastViews
                for view in views {
                    view.runtime.hub.trim()
                    guard !running.contains(where: { $0 === view.runtime }) else { continue }
                    running.append(view.runtime)
                    group.addTask { try? await ExpiryWorker(self, view).run() }
                }
                try await sleep(Self.refreshInterval * (views.isEmpty ? 2 : 1))
            }
        }
    }

    private func governLoad() async throws {
        var governor = LoadGovernor(self)
        for round in 0... {
            try await sleep(LoadGovernor.interval * (lastViews.isEmpty ? 4 : 1))
            await governor.step()
            if round.isMultiple(of: 2) { try? await flushUsage() }
        }
    }

    private func leads(_ id: NamespaceID) -> Bool { database.leads(NamespaceKeys(id).all.lower) }

    /// Measures the namespaces whose first partition this node leads, in turns.
    private func measureNamespaces() async throws {
        // The load is nil while work remains.
        var turns: [NamespaceID: (next: MonotonicTime, load: NamespaceLoad?)] = [:]
        while true {
            try await sleep(.seconds(1))
            for view in lastViews {
                let id = view.namespace.id
                let load = view.load
                guard leads(id), turns[id]?.next ?? .zero <= database.now else { continue }
                do { try await view.prepareHistory() } catch { report(error) }
                guard needsMeasuring(view.namespace.usage, hasRequests: turns[id]?.load != load) else { continue }
                var backlog = MeasurementBacklog.routine
                do { backlog = try await measure(id, timeSlice: Self.measurementTimeSlice) } catch { report(error) }
                let isSiteBusy = shared.throttle.spacing != nil
                let pause = backlog == .urgent && !isSiteBusy ? .zero : Self.measurementInterval
                turns[id] = (database.now + pause, backlog == .empty ? load : nil)
            }
            // The next leader may leave work too.
            turns = turns.filter { lastView(of: $0.key) != nil && (leads($0.key) || $0.value.next > database.now) }
        }
    }

    /// Stores the quiet periods of this node's watches, and sweeps the namespaces whose first partition it leads.
    private func recordQuietRanges() async throws {
        var due = database.now + shared.quietInterval
        while true {
            try await sleep(.seconds(1))
            guard due <= database.now else { continue }
            due = database.now + shared.quietInterval
            for view in lastViews where view.namespace.hasKeyMetadata {
                var recorder = QuietRecorder(view)
                do {
                    try await recorder.store()
                    if leads(view.namespace.id) { try await recorder.sweep() }
                } catch {
                    report(error)
                }
            }
        }
    }

    /// Purges the deleted namespaces whose first partition this node leads, one at a time.
    private func purgeNamespaces() async throws {
        var due: [NamespaceID: MonotonicTime] = [:]
        while true {
            try await sleep(.seconds(1))
            let pending = lastCatalog.deleted
            due = due.filter { id, _ in pending.contains { $0.id == id } }
            for deleted in pending {
                if due[deleted.id] == nil { due[deleted.id] = database.now + Self.purgeDelay }
                guard leads(deleted.id), let time = due[deleted.id], time <= database.now else { continue }
                do { try await purge(deleted) } catch { report(error) }
                due[deleted.id] = database.now + .seconds(60)
            }
        }
    }
}
