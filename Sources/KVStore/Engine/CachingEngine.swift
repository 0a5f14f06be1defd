/// An engine that can refuse reads which would wait for its disk.
package protocol CachingEngine: Engine {
    /// Sets whether the calling thread's reads throw `notCached` instead of waiting, and returns the previous setting.
    /// It also applies to snapshots and iterators. An iterator must not be used after it has thrown.
    func setCacheOnly(_ isCacheOnly: Bool) -> Bool
}

/// Restricts reads to cached rows. It restricts nothing if there is no pool that could read the others.
struct CacheOnlyScope {
    private let engine: (any CachingEngine)?

    static var unrestricted: CacheOnlyScope { CacheOnlyScope(nil) }

    init(_ engine: (any CachingEngine)?) { self.engine = engine }

    /// Runs `read`, in which the engine may throw `notCached`.
    @inline(__always)
    func callAsFunction<Value, Failure: Error>(_ read: () throws(Failure) -> Value) throws(Failure) -> Value {
        let previous = engine?.setCacheOnly(true) ?? false
        defer { _ = engine?.setCacheOnly(previous) }
        return try read()
    }
}

extension EngineError {
    /// Says nothing about the row: it may be present, absent or damaged.
    package static let notCached = EngineError.refused("a cache-only read needs the disk")
}

extension StateMachineError {
    var isCacheMiss: Bool { self == .engine(.notCached) }
}
