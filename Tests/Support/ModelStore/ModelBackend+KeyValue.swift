package import KVStore

extension ModelBackend: HistoryBackend {
    /// Waits in model time, like ``changes(in:after:limit:wait:)``.
    package func history(
        in range: KeyRange,
        after cursor: Timestamp,
        limit: Int,
        wait: Duration
    ) async throws(TransactionError) -> Changes {
        try await follow([range], after: cursor, wait: wait) { state, cursor throws(TransactionError) in
            try state.history(in: range, after: cursor, limit: limit)
        }
    }

    package func commits(
        in range: KeyRange,
        around timestamp: Timestamp,
        upTo snapshot: Timestamp,
        listsKeys: Bool
    ) async throws(TransactionError) -> CommitBounds {
        try await call { state throws(TransactionError) in
            try state.begin()
            var bounds = state.commits(in: range, around: timestamp, upTo: snapshot)
            if !listsKeys { bounds.keys = nil }
            return bounds
        }
    }

    package func sizeChange(
        in range: KeyRange,
        after: Timestamp,
        through: Timestamp,
        boundaries: [Timestamp]
    ) async throws(TransactionError) -> TableSizes {
        try await call { state throws(TransactionError) in
            try state.begin()
            if after < state.oldestReadable { throw .snapshotTooOld }
            var difference = TableSizes(boundaries: boundaries)
            for key in state.keys(in: range) {
                for commit in state.writes(of: key, after: after) where commit <= through {
                    let old = state.entry(key, at: Timestamp(commit.rawValue - 1))
                    difference.count(writes: 1, of: key, from: old, to: state.entry(key, at: commit))
                }
            }
            return difference
        }
    }
}

extension ModelBackend: DirectBackend {
    package var pressure: NodePressure {
        get { locked { $0.pressure } }
        set { locked { $0.pressure = newValue } }
    }

    /// Refuses all other transactions with `diskFull`.
    package func fillDisk(except fits: @escaping @Sendable (TransactionDraft) -> Bool) {
        locked { $0.fitsOnDisk = fits }
    }

    package func latest(
        of key: [UInt8],
        revisionFloor: Timestamp?,
        trace: String?,
        reply: @escaping @Sendable (Result<LatestEntry, TransactionError>) -> Void
    ) {
        let result = locked { state in
            Result { () throws(TransactionError) in
                try state.begin()
                guard let revisionFloor else { return LatestEntry(state.entry(key)) }
                let now = state.mint()
                let last = state.commits(in: KeyRange(namespaceOf: key), around: now, upTo: now).last
                return LatestEntry(state.entry(key), revision: max(last, min(revisionFloor, now)))
            }
        }
        reply(result)
    }

    package func write(
        _ change: TransactionDraft.Change,
        timeout: Duration,
        trace: String,
        reply: @escaping @Sendable (Result<KeyVersion, KeyValueError>) -> Void
    ) {
        let draft = TransactionDraft(changes: [change])
        _ = commit(draft, attempt(age: nil), patience: timeout, trace: trace) { result in
            reply(result.map { KeyVersion($0) }.mapError { KeyValueError($0) })
        }
    }
}
