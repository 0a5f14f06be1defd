package import KVStore

extension Node: DirectBackend {
    package var pressure: NodePressure { view.pressure }

    package func latest(
        of key: [UInt8],
        revisionFloor: Timestamp?,
        trace: String?,
        reply: @escaping @Sendable (Result<LatestEntry, TransactionError>) -> Void
    ) {
        startRequest(trace: trace) { loop, call in
            loop.latest(of: key, revisionFloor: revisionFloor, timeout: loop.readTimeout) { response in
                call.end { reply(response) }
            }
        } orElse: {
            reply(.failure(.stopping))
        }
    }

    package func write(
        _ change: TransactionDraft.Change,
        timeout: Duration,
        trace: String,
        reply: @escaping @Sendable (Result<KeyVersion, KeyValueError>) -> Void
    ) {
        startRequest(trace: trace) { loop, call in
            loop.write(change, timeout: timeout) { response in call.end { reply(response) } }
        } orElse: {
            reply(.failure(.outcomeUnknown))
        }
    }
}
