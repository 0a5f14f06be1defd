import NIOCore
import NIOPosix
import Synchronization

/// Verifies and hashes passwords on a small dedicated thread pool, because each operation takes 128 MiB. Rejects work
/// when its short queue is full, and skips queued work whose client has disconnected.
///
/// The number of threads bounds their share of the CPU. They keep the normal priority, because users wait for them: at a
/// lower one they starve on a busy host.
public final class PasswordChecks: Sendable {
    private let threads: NIOThreadPool
    private let concurrent: Int
    private let waitingLimit: Int
    private let cost: ScryptCost
    /// The number of queued and running operations.
    let waiting = Atomic(0)

    /// Starts the threads.
    ///
    /// - Parameters:
    ///   - concurrent: The number of threads. Each uses up to 128 MiB.
    ///   - waitingLimit: The maximum number of queued and running operations.
    public convenience init(concurrent: Int = 2, waitingLimit: Int = 32) {
        self.init(concurrent: concurrent, waitingLimit: waitingLimit, cost: .standard)
    }

    init(concurrent: Int, waitingLimit: Int = 32, cost: ScryptCost) {
        self.cost = cost
        self.concurrent = concurrent
        threads = NIOThreadPool(numberOfThreads: concurrent)
        self.waitingLimit = waitingLimit
        threads.start()
    }

    /// Stops the threads. Queued operations fail.
    public func shutDown() async throws { try await threads.shutdownGracefully() }

    /// Returns whether the password matches the hash. Throws if the queue is full.
    func isRight(_ password: String, for hash: PasswordHash) async throws -> Bool {
        try await work { hash.matches(password) }
    }

    /// Hashes a password for storage. Throws if the queue is full.
    package func hash(_ password: String) async throws -> PasswordHash {
        let cost = cost
        return try await work { PasswordHash.of(password, cost: cost) }
    }

    func work<Value: Sendable>(_ body: @escaping @Sendable () -> Value?) async throws -> Value {
        let (_, ahead) = waiting.add(1, ordering: .relaxed)
        defer { waiting.subtract(1, ordering: .relaxed) }
        let busy = Problem.overloaded("Too many logins are in progress.")
        guard ahead <= waitingLimit else { throw busy }
        // A client that half-closes after its request still reads the response, so it is served if a thread is free.
        let connection = ahead > concurrent ? ClientConnection.current : nil
        let value = try await threads.runIfActive {
            if try connection?.isClosed().wait() == true { throw busy }
            return body()
        }
        guard let value else {
            throw Problem.overloaded("There is no memory to check a password.")
        }
        return value
    }
}
