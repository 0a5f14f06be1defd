import KVStore

/// Creating, changing and deleting namespaces. Other nodes see a change within ``NamespaceService/maxStaleness``, and a
/// new namespace at once.
extension NamespaceService {
    /// A limit that is nil gets its default, which depends on `hasKeyMetadata`.
    package func create(
        _ name: String,
        quotaBytes: Int64? = nil,
        maxLeaseSeconds: Int64? = nil,
        hasKeyMetadata: Bool = false
    ) async throws -> Namespace {
        guard Namespace.isName(name) else {
            throw ServiceError.invalid("name", "must be 1 to 63 lower-case letters, digits or hyphens")
        }
        try Self.check(quotaBytes: quotaBytes, maxLeaseSeconds: maxLeaseSeconds)
        var catalog = try await refresh()
        if catalog.epoch == .zero {
            try await beginEpoch(after: .zero)
            catalog = try await refresh()
        }
        let exists = ServiceError(.namespaceExists, "Choose another name.")
        guard !catalog.namespaces.contains(where: { $0.name == name }) else { throw exists }
        // No node may still direct the name to the deleted namespace when the new one exists.
        if catalog.deleted.contains(where: { $0.name == name }) { try await sleep(Self.maxStaleness * 9 / 8) }
        let defaultLease =
            hasKeyMetadata ? ServiceLimits.defaultMaxLeaseSecondsWithMetadata : ServiceLimits.defaultMaxLeaseSeconds
        let created = try await database.transact { [epoch = catalog.epoch] transaction in
            let others = try await transaction.entries(in: Catalog.range(.namespaces))
            guard !others.contains(where: { $0.key == Catalog.key(of: name) }) else { throw exists }
            guard others.count < ServiceLimits.namespaces else {
                throw ServiceError(.limitExceeded, "A cluster has at most \(ServiceLimits.namespaces) namespaces.")
            }
            let namespace = Namespace(
                id: NamespaceID(try await transaction.startTimestamp().rawValue),
                name: name,
                quotaBytes: quotaBytes ?? ServiceLimits.defaultQuotaBytes,
                maxLeaseSeconds: maxLeaseSeconds ?? defaultLease,
                hasKeyMetadata: hasKeyMetadata,
                resumedEpoch: epoch,
                epoch: epoch
            )
            transaction.put(namespace.encoded, at: Catalog.key(of: name))
            return namespace
        }
        _ = try? await refresh()
        // After a failure, the background work does it.
        try? await cached(name)?.prepareHistory()
        return created.value
    }

    /// Returns a namespace with its latest usage.
    package func namespace(_ name: String) async throws -> Namespace {
        guard let found = try await namespaces().first(where: { $0.name == name }) else {
            throw ServiceError(.namespaceNotFound)
        }
        return found
    }

    /// Changes the limits that are not nil. Existing leases keep their TTL.
    package func change(_ name: String, quotaBytes: Int64?, maxLeaseSeconds: Int64?) async throws -> Namespace {
        try Self.check(quotaBytes: quotaBytes, maxLeaseSeconds: maxLeaseSeconds)
        return try await update(try await namespace(name)) { namespace in
            namespace.quotaBytes = quotaBytes ?? namespace.quotaBytes
            namespace.maxLeaseSeconds = maxLeaseSeconds ?? namespace.maxLeaseSeconds
        }
    }

    /// Ends the wait after a restore or recovery. The caller vouches that no earlier holder relies on its lease.
    package func resume(_ name: String) async throws -> Namespace { try await resume(try await namespace(name)) }

    func resume(_ waiting: Namespace) async throws -> Namespace {
        try await update(waiting) { $0.resumedEpoch = max($0.resumedEpoch, waiting.epoch) }
    }

    /// Removes a namespace. Its rows are deleted in the background.
    package func delete(_ name: String) async throws {
        let known = try await namespace(name)
        _ = try await database.transact { transaction in
            _ = try await Self.stored(known, in: transaction)
            transaction.delete(Catalog.key(of: name))
            transaction.put(Row([], Array(name.utf8)).encoded, at: Catalog.key(.deleted, known.id))
            transaction.allowDiskReserve()
        }
        _ = try? await refresh()
    }

    private func update(_ known: Namespace, _ change: (inout Namespace) -> Void) async throws -> Namespace {
        let updated = try await database.transact { transaction in
            var namespace = try await Self.stored(known, in: transaction)
            change(&namespace)
            transaction.put(namespace.encoded, at: Catalog.key(of: known.name))
            transaction.allowDiskReserve()
            return namespace
        }
        _ = try? await refresh()
        return updated.value
    }

    private static func stored(_ known: Namespace, in transaction: Transaction) async throws -> Namespace {
        guard let entry = try await transaction.get(Catalog.key(of: known.name)),
            case var namespace = try Namespace(entry, epoch: known.epoch), namespace.id == known.id
        else { throw ServiceError(.namespaceNotFound) }
        namespace.usage = known.usage
        return namespace
    }

    private static func check(quotaBytes: Int64?, maxLeaseSeconds: Int64?) throws(ServiceError) {
        try quotaBytes?.check("quotaBytes", in: ServiceLimits.quotaBytes)
        try maxLeaseSeconds?.check("maxLeaseSeconds", in: ServiceLimits.leaseSeconds)
    }
}

extension Int64 {
    func check(_ field: String, in range: ClosedRange<Int64>) throws(ServiceError) {
        guard range.contains(self) else {
            throw .invalid(field, "must be from \(range.lowerBound) to \(range.upperBound)")
        }
    }
}
