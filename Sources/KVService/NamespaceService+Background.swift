internal import KVStore

extension NamespaceService {
    private static let refreshInterval = Duration.milliseconds(500)
    private static let minScanInterval = Duration.seconds(5)

    /// Does the node's background work until the task is cancelled or `sleep` throws.
    package func run() async {
        await withTaskGroup(of: Void.self) { group in
            group.addTask { try? await self.followCatalog() }
            group.addTask { try? await self.governLoad() }
            group.addTask { try? await self.maintain() }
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
                do { if database.level >= .namespaces { try await refresh() } } catch { report(error) }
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

    /// Measures and purges the namespaces whose first partition this node leads, one at a time.
    private func maintain() async throws {
        var scans: [NamespaceID: (next: MonotonicTime, load: NamespaceLoad)] = [:]
        var seenDeleted: Set<NamespaceID> = []
        func isDue(_ id: NamespaceID) -> Bool {
            database.leads(NamespaceKeys(id).all.lower) && scans[id]?.next ?? .zero <= database.now
        }
        while true {
            try await sleep(.seconds(1))
            for view in lastViews where isDue(view.namespace.id) {
                let (id, load, began) = (view.namespace.id, view.load, database.now)
                do { try await view.prepareHistory() } catch { report(error) }
                guard needsMeasuring(view.namespace.usage, hasRequests: scans[id]?.load != load) else { continue }
                do { try await measure(id) } catch { report(error) }
                // Scans take a fiftieth of the time at most, and less of it while the site needs the node.
                let pause = (database.now - began) * (shared.throttle.spacing == nil ? 50 : 500)
                scans[id] = (database.now + max(Self.minScanInterval, min(pause, options.retention / 6)), load)
            }
            for deleted in lastCatalog.deleted {
                if seenDeleted.insert(deleted.id).inserted {
                    scans[deleted.id] = (database.now + Self.purgeDelay, NamespaceLoad())
                }
                guard isDue(deleted.id) else { continue }
                do { try await purge(deleted) } catch { report(error) }
                scans[deleted.id] = (database.now + .seconds(60), NamespaceLoad())
            }
            let catalog = lastCatalog
            let known = Set(catalog.namespaces.map(\.id) + catalog.deleted.map(\.id))
            scans = scans.filter { known.contains($0.key) }
            seenDeleted.formIntersection(known)
        }
    }
}
