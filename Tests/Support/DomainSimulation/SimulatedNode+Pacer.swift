import Domain
import KVStore
import Simulation

extension SimulatedNode {
    /// Returns a pacer that sees a request each millisecond, so that every slow timestamp makes background work yield.
    func busyPacer(notice: OverloadNotice? = nil, onPause: @escaping @Sendable () -> Void = {}) -> BackgroundPacer {
        let dependencies = BackgroundPacer.Dependencies(
            now: { self.now },
            sleep: { duration in
                try await self.sleep(duration)
                onPause()
            },
            requestCount: { UInt64(self.now.nanoseconds / 1_000_000) }
        )
        return BackgroundPacer(Database(self), dependencies, notice: notice)
    }
}
