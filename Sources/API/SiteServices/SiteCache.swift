import KVStore

/// Caches the site's identity for the frame of every page. While the store is unavailable, it keeps the last value.
actor SiteCache {
    private static let lifetime = Duration.seconds(2)
    private static let timeout = Duration.seconds(2)
    private static let pauseAfterFailure = Duration.seconds(10)

    private var identity = SiteIdentity.unnamed
    /// The version of the configuration at the last read. Nil if the identity is known to be outdated.
    private var version: Int?
    private var nextRead = ContinuousClock.now

    func identity(atVersion current: Int, _ database: Database) async -> SiteIdentity {
        if version == current, ContinuousClock.now < nextRead { return identity }
        // Other requests use the cached identity while this one reads.
        nextRead = .now + Self.lifetime
        do {
            identity = try await Self.read(database, hasFallback: version == current)
        } catch {
            if Task.isCancelled { return identity }
            nextRead = .now + Self.pauseAfterFailure
        }
        version = current
        return identity
    }

    func invalidate() { version = nil }

    private static func read(_ database: Database, hasFallback: Bool) async throws -> SiteIdentity {
        try await withThrowingTaskGroup(of: SiteIdentity.self) { group in
            group.addTask { try await ReadScope.outside { try await database.snapshot().site() } }
            if hasFallback {
                group.addTask {
                    try await Task.sleep(for: timeout)
                    throw TransactionError.noLeader
                }
            }
            defer { group.cancelAll() }
            guard let identity = try await group.next() else { throw TransactionError.noLeader }
            return identity
        }
    }
}

extension Platform {
    /// Returns the site's identity as of a few seconds ago. Rules must read ``SiteOwners`` instead.
    package func siteIdentity() async -> SiteIdentity {
        let settings = configuration.settings
        if settings[.siteOrganization].isEmpty, settings[.siteOperator].isEmpty { return .unnamed }
        return await siteCache.identity(atVersion: settings.version, services.database)
    }

    /// Makes this node's next page show a profile that has just changed.
    package func reloadSiteIdentity() async { await siteCache.invalidate() }
}
