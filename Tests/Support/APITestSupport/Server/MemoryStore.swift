import KVStore
import NIOConcurrencyHelpers

/// An in-memory key-value service with the real store's guarantees and injectable errors.
final class MemoryStore: KeyValueService {
    struct State {
        var values: [[UInt8]: VersionedValue] = [:]
        var lastVersion: UInt128 = 0
        var failure: KeyValueError?
        var consistencies: [ReadConsistency] = []
        var traces: [String?] = []
        /// The number of fast-path requests.
        var directRequests = 0
        /// Delayed fast-path responses; nil unless they are being held.
        var heldResponses: [@Sendable () -> Void]?
    }

    let state = NIOLockedValueBox(State())

    /// Makes all later requests fail.
    func fail(with error: KeyValueError?) { state.withLockedValue { $0.failure = error } }

    /// The number of fast-path requests.
    var directRequests: Int { state.withLockedValue { $0.directRequests } }

    func bytes(_ key: String) -> [UInt8]? { state.withLockedValue { $0.values[Array(key.utf8)]?.bytes } }

    func set(_ key: [UInt8], _ value: [UInt8]) {
        state.withLockedValue {
            $0.lastVersion += 1
            $0.values[key] = .init(bytes: value, version: .init($0.lastVersion))
        }
    }

    func value(of key: [UInt8], _ consistency: ReadConsistency) async throws(KeyValueError) -> VersionedValue? {
        try respond { state throws(KeyValueError) in
            state.consistencies.append(consistency)
            return state.values[key]
        }
    }

    func put(
        _ value: [UInt8],
        at key: [UInt8],
        if condition: WriteCondition,
        patience: Duration
    ) async throws(KeyValueError) -> KeyVersion {
        try respond { state throws(KeyValueError) in
            try Self.check(condition, state.values[key]?.version)
            state.lastVersion += 1
            let version = KeyVersion(state.lastVersion)
            state.values[key] = VersionedValue(bytes: value, version: version)
            return version
        }
    }

    func value(
        of key: [UInt8],
        trace: String,
        reply: @escaping @Sendable (Result<VersionedValue?, KeyValueError>) -> Void
    ) {
        respondDirectly(trace, reply) { state in
            state.consistencies.append(.linearizable)
            return state.values[key]
        }
    }

    func put(
        _ value: [UInt8],
        at key: [UInt8],
        patience: Duration,
        trace: String,
        reply: @escaping @Sendable (Result<KeyVersion, KeyValueError>) -> Void
    ) {
        respondDirectly(trace, reply) { state in
            state.lastVersion += 1
            let version = KeyVersion(state.lastVersion)
            state.values[key] = VersionedValue(bytes: value, version: version)
            return version
        }
    }

    /// Delays fast-path responses until ``releaseHeld()``.
    func hold() { state.withLockedValue { $0.heldResponses = [] } }

    func releaseHeld() {
        let held = state.withLockedValue { state in
            defer { state.heldResponses = nil }
            return state.heldResponses ?? []
        }
        for respond in held { respond() }
    }

    private func respondDirectly<Response: Sendable>(
        _ trace: String,
        _ reply: @escaping @Sendable (Result<Response, KeyValueError>) -> Void,
        _ body: (inout State) -> Response
    ) {
        state.withLockedValue { $0.directRequests += 1 }
        let result = RequestTrace.$id.withValue(trace) {
            Result { () throws(KeyValueError) in try respond { state throws(KeyValueError) in body(&state) } }
        }
        let isHeld = state.withLockedValue { state in
            state.heldResponses?.append { reply(result) }
            return state.heldResponses != nil
        }
        if !isHeld { reply(result) }
    }

    func delete(_ key: [UInt8], if condition: WriteCondition, patience: Duration) async throws(KeyValueError) {
        try respond { state throws(KeyValueError) in
            try Self.check(condition, state.values[key]?.version)
            state.values[key] = nil
        }
    }

    func page(
        prefix: [UInt8],
        from: [UInt8]?,
        at timestamp: Timestamp?,
        limit: Int,
        _ consistency: ReadConsistency
    ) async throws(KeyValueError) -> KeyValuePage {
        try respond { state throws(KeyValueError) in
            state.consistencies.append(consistency)
            let found = state.values.filter { $0.key.starts(with: prefix) }
                .sorted { $0.key.lexicographicallyPrecedes($1.key) }
                .filter { entry in from.map { !entry.key.lexicographicallyPrecedes($0) } ?? true }
            return KeyValuePage(
                entries: found.prefix(limit).map { (key: $0.key, value: $0.value) },
                next: found.count > limit ? found[limit].key : nil,
                timestamp: timestamp ?? Timestamp(7)
            )
        }
    }

    private func respond<Response>(
        _ body: (inout State) throws(KeyValueError) -> Response
    ) throws(KeyValueError) -> Response {
        let result = state.withLockedValue { state -> Result<Response, KeyValueError> in
            state.traces.append(RequestTrace.id)
            if let failure = state.failure { return .failure(failure) }
            do throws(KeyValueError) { return .success(try body(&state)) } catch { return .failure(error) }
        }
        return try result.get()
    }

    private static func check(_ condition: WriteCondition, _ current: KeyVersion?) throws(KeyValueError) {
        let holds =
            switch condition {
            case .none: true
            case .isAbsent: current == nil
            case .hasVersion(let version): current == version
            }
        guard holds else { throw .conditionFailed(current) }
    }
}
