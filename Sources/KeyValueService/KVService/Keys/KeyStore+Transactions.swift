import KVStore

/// A transaction with an id takes effect once. Its record is inserted in the same commit, and a rejection is recorded in
/// a commit of its own, so that a delayed copy cannot succeed afterwards. A retry returns the recorded outcome.
extension KeyStore {
    /// - Parameter reserve: Called with the size of the reads before they are returned or committed. It may throw.
    /// - Throws: ``ServiceError`` for a rejection, or an error of the store.
    package func execute(
        _ request: TransactionRequest,
        reserve: (Int) throws -> Void = { _ in }
    ) async throws -> TransactionResult {
        let plan = try TransactionPlan(request, self)
        // Many small writes cost as much as a large one.
        return try await admitted(bytes: request.bytes + 256 * plan.rows) {
            if let result = try await plan.resultWithoutCommit() { return result }
            guard let identity = request.identity, identity.mayBeRetried else {
                try checkSpace(for: request)
                return try await commit(plan, reserve)
            }
            do {
                try checkSpace(for: request)
            } catch {
                // The transaction may be the one that has used up the space.
                guard let result = try await replay(plan, identity, reserve) else { throw error }
                return result
            }
            do {
                return try await commit(plan, reserve)
            } catch let rejection as ServiceError {
                if rejection.code != .idReused, try await record(rejection, identity) { throw rejection }
                guard let result = try await replay(plan, identity, reserve) else { throw TransactionError.unknown }
                return result
            }
        }
    }

    /// Returns the outcome of a transaction by its id, without its reads, or nil if none is recorded.
    ///
    /// - Throws: The transaction's rejection.
    package func outcome(of id: String) async throws -> TransactionResult? {
        guard id.utf8.count <= 64, !id.utf8.contains(0),
            let entry = try await admitted({ try await database.snapshot().get(recordKey(of: id)) })
        else { return nil }
        if let rejection = try TransactionRecord(entry).rejection { throw rejection }
        return TransactionResult(timestamp: entry.version, reads: nil)
    }

    func recordKey(of id: String) -> [UInt8] {
        view?.layout.key(.transactions, id.utf8 + [0] + scope.prefix) ?? [KeySpace.operatorTransactions] + id.utf8
    }

    /// - Throws: `idReused` if the id has a record.
    private func commit(_ plan: TransactionPlan, _ reserve: (Int) throws -> Void) async throws -> TransactionResult {
        func transact() async throws -> Committed<TransactionResult.Reads> {
            try await database.transact(patience: plan.request.timeout) { transaction in
                let reads = try await plan.run(in: transaction)
                try reserve(reads.bytes)
                return reads
            }
        }
        do {
            let committed = if let view { try await view.pruningFullLeases(transact) } else { try await transact() }
            // Counting a deleted range has the namespace measured again, whichever node has served it.
            let rows = plan.rows + committed.value.deleted.count { $0 > 0 }
            view?.runtime.countWritten(rows: rows, bytes: plan.request.bytes)
            if let identity = plan.request.identity { countOutcome(nil, of: identity, plus: plan.recordKeyBytes) }
            return TransactionResult(timestamp: committed.timestamp, reads: committed.value)
        } catch let error as TransactionError {
            throw plan.mapped(error)
        }
    }

    /// Returns false if the id has an outcome already.
    private func record(_ rejection: ServiceError, _ identity: TransactionRequest.Identity) async throws -> Bool {
        let record = TransactionRecord(rejection: rejection, of: identity).encoded
        do {
            _ = try await database.transact { try $0.insert(record, at: recordKey(of: identity.id)) }
            countOutcome(rejection, of: identity)
            return true
        } catch TransactionError.refused {
            return false
        } catch {
            throw TransactionError.unknown
        }
    }

    private func checkSpace(for request: TransactionRequest) throws {
        guard let view else { return }
        if request.addsData { try view.checkSpace() }
        guard let identity = request.identity else { return }
        // Deletions and short-lived ids are the ways out, so they have a reserve.
        let onlyDeletes = request.hasWrites && !request.addsData
        let mayUseReserve = onlyDeletes || identity.keptSeconds ?? .max <= ServiceLimits.shortIDSeconds
        let used = view.namespace.usage.outcomeBytes
        let quota = view.namespace.outcomeQuotaBytes
        guard used >= (mayUseReserve ? 2 * quota : quota) else { return }
        throw ServiceError(
            .quotaExceeded,
            """
            The outcomes of transactions use \(used) of their \(quota) bytes. One with an id is kept for 48 hours, \
            unless it asks for less. Send idSeconds=\(ServiceLimits.shortIDSeconds), use PUT and DELETE, or raise quotaBytes.
            """
        )
    }

    private func countOutcome(_ rejection: ServiceError?, of identity: TransactionRequest.Identity, plus extra: Int = 0)
    {
        guard let runtime = view?.runtime else { return }
        let record = TransactionRecord(rejection: rejection, of: identity)
        let bytes = recordKey(of: identity.id).count - NamespaceKeys.headerBytes + record.encoded.count + extra
        runtime.countOutcomes(bytes: bytes + NamespaceUsage.rowBytes)
    }

    /// Returns the recorded outcome, if there is one.
    private func replay(
        _ plan: TransactionPlan,
        _ identity: TransactionRequest.Identity,
        _ reserve: (Int) throws -> Void
    ) async throws -> TransactionResult? {
        do {
            guard let entry = try await database.snapshot().get(recordKey(of: identity.id)) else { return nil }
            let record = try TransactionRecord(entry)
            guard record.digest == identity.digest else { throw ServiceError(.idReused) }
            if let rejection = record.rejection { throw rejection }
            let reads = try await reads(of: plan, committedAt: entry.version)
            // The transaction has committed, whether or not there is memory for its reads.
            let fits = (try? reserve(reads?.bytes ?? 0)) != nil
            return TransactionResult(timestamp: entry.version, reads: fits ? reads : nil)
        } catch is TransactionError {
            throw TransactionError.unknown
        }
    }

    /// The commit has validated the reads, so they equal the state just before it.
    private func reads(of plan: TransactionPlan, committedAt: Timestamp) async throws -> TransactionResult.Reads? {
        // Retries over the operators' keys were released without reads.
        guard let view else { return nil }
        let share = await plan.reserveRead()
        defer { withExtendedLifetime(share) {} }
        do {
            try view.checkHistory(at: committedAt)
            return try await plan.read(from: database.snapshot(at: Timestamp(committedAt.rawValue - 1))).reads
        } catch TransactionError.snapshotTooOld {
            return nil
        }
    }
}
