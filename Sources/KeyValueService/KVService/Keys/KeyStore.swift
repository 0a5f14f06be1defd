package import KVStore

/// Reads and writes the keys of a namespace, or the operators' keys. All keys are in the caller's form.
package struct KeyStore: Sendable {
    let database: Database
    let scope: KeyScope
    /// Nil for the operators' keys, which have no quota, leases or locks.
    let view: NamespaceView?

    /// The keys of `/v1/kv`.
    package init(operatorsOf database: Database) {
        self.database = database
        scope = .operators
        view = nil
    }

    init(_ view: NamespaceView) {
        database = view.database
        scope = view.scope
        self.view = view
    }

    package var maxValueBytes: Int { view?.maxValueBytes ?? KeyValueLimits.valueBytes }

    /// Reads a key linearizably, or at a past timestamp.
    package func get(_ key: [UInt8], at timestamp: Timestamp? = nil) async throws -> StoredEntry? {
        let stored = try scope.stored(key)
        return try await admitted(reading: 1) {
            guard timestamp != nil else { return try await database.latest(of: stored) }
            return try await snapshot(at: timestamp).get(stored)
        }.map(scope.plain)
    }

    /// Returns a page of a selection. It may be short, or even empty, and still have a successor.
    ///
    /// - Parameters:
    ///   - cursor: ``KeyPage/next`` of the previous page. Pass that page's timestamp too.
    ///   - keysOnly: Whether the values are empty. Counters keep their sums.
    package func list(
        _ selection: KeySelection,
        at timestamp: Timestamp? = nil,
        cursor: [UInt8]? = nil,
        isReversed: Bool = false,
        limit: Int = KeyValueLimits.pageEntries,
        keysOnly: Bool = false
    ) async throws -> KeyPage {
        let range = try scope.stored(selection)
        // A page of keys is no larger than one value.
        return try await admitted(reading: keysOnly ? 1 : limit) {
            let snapshot = try await snapshot(at: timestamp)
            var page = EntryPage(entries: [], next: cursor.map { scope.base + $0 })
            let scanLimit = ScanLimit(entries: limit, valueBytes: keysOnly ? 0 : nil, isReversed: isReversed)
            // A scan passes only so many deleted keys that its leader has not seen before.
            for _ in 0..<8 {
                let rest = range.clamped(from: isReversed ? nil : page.next, upTo: isReversed ? page.next : nil)
                page = try await snapshot.scan(rest, scanLimit)
                if !page.entries.isEmpty || page.next == nil { break }
            }
            return KeyPage(
                items: scope.items(page.entries),
                next: page.next.flatMap(scope.known),
                at: snapshot.timestamp
            )
        }
    }

    /// Sets a key, and returns its new version.
    ///
    /// - Throws: `checkFailed` if the condition does not hold.
    @discardableResult
    package func put(
        _ value: [UInt8],
        at key: [UInt8],
        if condition: TransactionDraft.Condition? = nil,
        lifetime: KeyLifetime = .permanent,
        timeout: Duration = .seconds(5)
    ) async throws -> Timestamp {
        try await write(.init(key: key, .put(value), lifetime: lifetime), if: condition, timeout)
    }

    package func delete(
        _ key: [UInt8],
        if condition: TransactionDraft.Condition? = nil,
        timeout: Duration = .seconds(5)
    ) async throws {
        _ = try await write(.init(key: key, .delete), if: condition, timeout)
    }

    /// Deletes a selection atomically, or nothing if it has more keys than a transaction can delete.
    package func delete(_ selection: KeySelection, timeout: Duration = .seconds(5)) async throws -> TransactionResult {
        var request = TransactionRequest(timeout: timeout)
        request.rangeDeletions = [selection]
        return try await execute(request)
    }

    private func write(
        _ write: TransactionRequest.Write,
        if condition: TransactionDraft.Condition?,
        _ timeout: Duration
    ) async throws -> Timestamp {
        var request = TransactionRequest(timeout: timeout)
        request.writes = [write]
        request.checks = condition.map { [.init(key: write.key, $0)] } ?? []
        return try await execute(request).timestamp
    }

    /// - Parameter values: The most whole values that `body` reads at a time; `.max` for a page.
    func admitted<Value>(
        bytes: Int = 0,
        reading values: Int = 0,
        _ body: () async throws -> Value
    ) async throws -> Value {
        if let view, view.isQueueing {
            let permit = try await view.runtime.waitForAdmission(bytes: bytes, reading: values)
            defer { withExtendedLifetime(permit) {} }
            // The request may have waited for longer than a purge does.
            try await view.confirmExists()
            do {
                let value = try await body()
                view.runtime.noteSuccess()
                return value
            } catch let error where !(error is TransactionError) {
                // The store has not failed, as when a list goes back to wait for memory.
                view.runtime.noteSuccess()
                throw error
            }
        }
        let permit = try await view?.runtime.admit(bytes: bytes)
        let share = values > 0 ? try await view?.runtime.admitRead(values: values) : nil
        defer { withExtendedLifetime((permit, share)) {} }
        return try await body()
    }

    /// Returns a snapshot of the present, or of a time that a caller has named.
    func snapshot(at timestamp: Timestamp?, field: String = "at") async throws -> Snapshot {
        let present = try await database.snapshot()
        try await view?.confirmExists()
        guard let timestamp else { return present }
        guard timestamp <= present.timestamp else { throw ServiceError.invalid(field, "must not be in the future") }
        try view?.checkHistory(at: timestamp)
        if try await view?.isCompacted(timestamp) == true { throw TransactionError.snapshotTooOld }
        return try await database.snapshot(at: timestamp)
    }
}

package struct KeyPage: Sendable {
    package let items: [EntryPage.Entry]
    /// Nil on the last page.
    package let next: [UInt8]?
    /// The timestamp of the snapshot.
    package let at: Timestamp
}

/// When a written key is deleted, unless it is written again before.
package enum KeyLifetime: Hashable, Sendable {
    case permanent
    /// Together with the lease.
    case lease(LeaseID)
    /// After so many seconds of cluster time and a margin. Cluster time can jump, so this is not for locking.
    case seconds(Int64)
}
