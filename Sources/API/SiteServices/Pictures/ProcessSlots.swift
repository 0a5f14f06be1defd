import APIRequestHandling
import ChildProcesses

/// Limits how many child processes run at once, and how many requests wait for their turn.
package actor ProcessSlots {
    private let waitingLimit: Int
    private var free: Int
    private var waiting: [CheckedContinuation<Void, Never>] = []

    package init(running: Int, waiting: Int) {
        free = running
        waitingLimit = waiting
    }

    /// Runs `work` once a slot is free.
    ///
    /// - Throws: 503 if too many requests are waiting, or if no process can be started.
    package nonisolated func run<Value>(_ work: () async throws -> Value) async throws -> Value {
        try await acquire()
        do {
            try Task.checkCancellation()
            let value = try await work()
            await release()
            return value
        } catch {
            await release()
            throw error is ChildProcess.SpawnError ? Problem.overloaded("The node cannot start a process.") : error
        }
    }

    private func acquire() async throws {
        guard free == 0 else {
            free -= 1
            return
        }
        guard waiting.count < waitingLimit else { throw Problem.overloaded("Too many pictures are being read.") }
        await withCheckedContinuation { waiting.append($0) }
    }

    private func release() {
        if waiting.isEmpty { free += 1 } else { waiting.removeFirst().resume() }
    }
}
