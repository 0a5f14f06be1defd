import Glibc
import KVStore
import NIOCore
import NIOPosix
import TestAssertions
import Testing

@testable import GalaNode

@Suite struct LoopThreadTests {
    /// Written by actions on the loop, and read only after the loop has ended.
    final class Notes: @unchecked Sendable {
        var lines: [Int] = []
        var isOnLoop = true
    }

    @Test func actionsOfOneThreadRunInTheirOrderOnTheLoopsThread() async {
        let loop = LoopThread()
        let notes = Notes()
        for number in 0..<10_000 {
            loop.enqueue {
                notes.lines.append(number)
                if !loop.isCurrent { notes.isOnLoop = false }
            }
        }
        await loop.ended()
        expectEqual(notes.lines, Array(0..<10_000))
        expect(notes.isOnLoop)
    }

    @Test func deferredActionsRunAfterAllActionsFromOtherThreads() async {
        let loop = LoopThread(name: "loop", counters: NodeCounters(), inboxTime: .seconds(3_600))
        let notes = Notes()
        let gate = Monitor(false)
        // Actions submitted while the loop is blocked all run in its next round.
        await withCheckedContinuation { continuation in
            loop.enqueue {
                continuation.resume()
                gate.wait { isOpen, _ in isOpen ? () : nil }
            }
        }
        loop.enqueue {
            loop.enqueue { notes.lines.append(2) }
            notes.lines.append(0)
        }
        loop.enqueue { notes.lines.append(1) }
        gate.withLock { $0 = true }
        gate.signal()
        await loop.ended()
        expectEqual(notes.lines, [0, 1, 2])
    }

    @Test func aTimerDoesNotWaitForTheEndOfALongBatchFromOtherThreads() async {
        let loop = LoopThread()
        let notes = Notes()
        let gate = Monitor(false)
        await withCheckedContinuation { continuation in
            loop.enqueue {
                continuation.resume()
                gate.wait { isOpen, _ in isOpen ? () : nil }
                loop.enqueue(after: .zero) { notes.lines.append(-1) }
            }
        }
        for number in 0..<4 {
            loop.enqueue {
                usleep(20_000)
                notes.lines.append(number)
            }
        }
        gate.withLock { $0 = true }
        gate.signal()
        await loop.ended()
        expectEqual(notes.lines.filter { $0 >= 0 }, Array(0..<4))
        expectContains(notes.lines.prefix(2), -1)
    }

    @Test func anActionDeferredToTheEndOfARoundRunsLastOrPromptlyOutsideARound() async {
        let loop = LoopThread()
        let notes = Notes()
        loop.enqueue {
            loop.afterRound { notes.lines.append(2) }
            loop.enqueue { notes.lines.append(1) }
            notes.lines.append(0)
        }
        await withCheckedContinuation { continuation in
            loop.eventLoop.execute {
                loop.afterRound {
                    notes.lines.append(3)
                    loop.afterRound { continuation.resume() }
                }
            }
        }
        await loop.ended()
        expectEqual(notes.lines, [0, 1, 2, 3])
    }

    @Test func responsesAreDeliveredTogetherAndInOrderOnTheCallersEventLoops() async throws {
        let loop = LoopThread()
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 2)
        let callers = [group.next(), group.next()]
        let replies = ReplyBatches(loop)
        expectNil(replies.caller)
        expectNil(try await loop.eventLoop.submit { replies.caller.map { "\($0)" } }.get())
        expect(try await callers[1].submit { replies.caller === callers[1] }.get())
        let given = Monitor<[[Int]]>([[], []])
        loop.enqueue {
            for number in 0..<100 {
                let place = number % 2
                replies.add(
                    { given.withLock { $0[place].append(callers[place].inEventLoop ? number : -1) } },
                    on: callers[place]
                )
            }
            expect(given.withLock { $0[0].isEmpty && $0[1].isEmpty })
        }
        await loop.ended()
        try await group.shutdownGracefully()
        let numbers = given.withLock { $0 }
        expectEqual(numbers[0], Array(stride(from: 0, to: 100, by: 2)))
        expectEqual(numbers[1], Array(stride(from: 1, to: 100, by: 2)))
    }

    @Test func timersFireInDeadlineOrderAndNeverEarly() async {
        let loop = LoopThread()
        let notes = Notes()
        let start = monotonicNanoseconds()
        await withCheckedContinuation { continuation in
            // Each delay starts at its own call, and this thread may be preempted in between.
            loop.enqueue(after: .milliseconds(1_500)) {
                notes.lines.append(3)
                continuation.resume()
            }
            loop.enqueue(after: .milliseconds(500)) { notes.lines.append(1) }
            loop.enqueue(after: .milliseconds(1_000)) { notes.lines.append(2) }
        }
        expectComparison(monotonicNanoseconds() - start, >=, 1_500_000_000)
        await loop.ended()
        expectEqual(notes.lines, [1, 2, 3])
    }

    @Test(.timeLimit(.minutes(1)))
    func aTimerThatOverrunsItsIntervalDoesNotStarveOtherActions() async {
        let loop = LoopThread()
        let notes = Notes()
        /// Reschedules itself before doing its work, as ticks do.
        @Sendable func tick() {
            if notes.lines.count == 1 { return }
            loop.enqueue(after: .milliseconds(1), tick)
            let end = monotonicNanoseconds() + 3_000_000
            while monotonicNanoseconds() < end {}
        }
        loop.enqueue(tick)
        await withCheckedContinuation { continuation in
            loop.enqueue(after: .milliseconds(20)) {
                loop.enqueue {
                    notes.lines.append(1)
                    continuation.resume()
                }
            }
        }
        await loop.ended()
        expectEqual(notes.lines, [1])
    }

    @Test func connectionsArePolledBetweenLongRounds() async throws {
        let loop = LoopThread()
        let notes = Notes()
        let isAccepted = Monitor(false)
        let server = try await ServerBootstrap(group: loop.eventLoop).childChannelInitializer { channel in
            isAccepted.withLock { $0 = true }
            return channel.eventLoop.makeSucceededVoidFuture()
        }.bind(host: "127.0.0.1", port: 0).get()
        let address = try require(server.localAddress)
        let maxRounds = 100
        @Sendable func spin(microseconds: UInt64) {
            let end = monotonicNanoseconds() + microseconds * 1_000
            while monotonicNanoseconds() < end {}
        }
        @Sendable func work() {
            if isAccepted.withLock({ $0 }) || notes.lines.count == maxRounds { return }
            notes.lines.append(0)
            spin(microseconds: 3_000)
            loop.eventLoop.execute { spin(microseconds: 100) }
            loop.enqueue(work)
        }
        loop.enqueue {
            _ = ClientBootstrap(group: loop.eventLoop).connect(to: address)
            work()
        }
        await loop.ended()
        expectComparison(notes.lines.count, <, maxRounds)
    }

    @Test func workRunsOffTheLoopSeriallyPerWorkerAndCompletesOnTheLoop() async {
        let loop = LoopThread()
        let notes = Notes()
        for worker in LoopWorker.allCases {
            for number in 0..<100 {
                loop.perform(on: worker) {
                    if loop.isCurrent { notes.isOnLoop = false }
                } completion: {
                    if loop.isCurrent, worker == .log { notes.lines.append(number) }
                }
            }
        }
        // Shutdown waits for submitted work and its completions.
        await loop.ended()
        expectEqual(notes.lines, Array(0..<100))
        expect(notes.isOnLoop)
    }

    @Test func afterTheEndNothingIsRunAndTimersThatAreNotDueAreDropped() async {
        let loop = LoopThread()
        let notes = Notes()
        loop.enqueue(after: .seconds(3600)) { notes.lines.append(1) }
        await loop.ended()
        expect(!loop.offer { notes.lines.append(2) })
        loop.perform(on: .log) {
            notes.lines.append(3)
        } completion: {
        }
        expectEmpty(notes.lines)
    }

    @Test func actionsFromManyThreadsAreAllRunEachThreadsInItsOrder() async {
        let loop = LoopThread()
        let notes = Notes()
        await withTaskGroup { group in
            for thread in 0..<8 {
                group.addTask {
                    for number in 0..<2_000 { loop.enqueue { notes.lines.append(thread * 10_000 + number) } }
                }
            }
        }
        await loop.ended()
        expectEqual(notes.lines.count, 16_000)
        for thread in 0..<8 {
            let own = notes.lines.filter { $0 / 10_000 == thread }
            expectEqual(own, own.sorted())
        }
    }
}
