import Dispatch
import Glibc
import Synchronization

/// Runs work that blocks, such as a storage's, without occupying one of the few threads that run tasks.
package func blocking<Value: Sendable>(_ work: @escaping @Sendable () throws -> Value) async throws -> Value {
    try await withCheckedThrowingContinuation { continuation in
        DispatchQueue(label: "blocking").async { continuation.resume(with: Result { try work() }) }
    }
}

extension Array where Element: Sendable {
    /// Like `map`, with a thread for each element, so that the latencies of a storage overlap.
    func mapOnThreads<Value: Sendable>(_ transform: @escaping @Sendable (Element) -> Value) -> [Value] {
        let results = Results<Value>(count)
        let group = DispatchGroup()
        for (index, element) in enumerated() {
            DispatchQueue(label: "map").async(group: group) {
                let value = transform(element)
                results.values.withLock { $0[index] = value }
            }
        }
        group.wait()
        return results.values.withLock { $0.compactMap { $0 } }
    }

    func batches(of size: Int) -> [[Element]] {
        stride(from: 0, to: count, by: size).map { Array(self[$0...].prefix(size)) }
    }
}

private final class Results<Value: Sendable>: Sendable {
    let values: Mutex<[Value?]>

    init(_ count: Int) { values = Mutex([Value?](repeating: nil, count: count)) }
}

/// Runs work that SIGINT, SIGTERM and SIGHUP cancel, so that it can clean up. A second signal ends the process.
package func cancellingOnSignals<Value: Sendable>(
    _ work: @escaping @Sendable () async throws -> Value
) async throws -> Value {
    let task = Task { try await work() }
    var sources: [any DispatchSourceSignal] = []
    // A closed terminal also breaks pipes. Under `nohup`, the work is meant to outlive it.
    signal(SIGPIPE, SIG_IGN)
    let ignoresHangUp = unsafeBitCast(signal(SIGHUP, SIG_IGN), to: Int.self) == unsafeBitCast(SIG_IGN, to: Int.self)
    for number in [SIGINT, SIGTERM] + (ignoresHangUp ? [] : [SIGHUP]) {
        signal(number, SIG_IGN)
        let source = DispatchSource.makeSignalSource(signal: number, queue: .global())
        source.setEventHandler { @Sendable in
            // Both the shell and the kernel may report one hang-up.
            if task.isCancelled, number != SIGHUP { _exit(128 + number) }
            task.cancel()
        }
        source.resume()
        sources.append(source)
    }
    defer { for source in sources { source.cancel() } }
    return try await task.value
}
