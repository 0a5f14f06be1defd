import API
import Foundation
import Glibc
import Synchronization
import TestAssertions
import Testing

@testable import GalaServer

@Suite(.timeLimit(.minutes(1))) struct ReadyNoticeTests {
    /// A service manager that records its notifications.
    private final class Manager: Sendable {
        let address = FileManager.default.temporaryDirectory.path + "/\(UUID().uuidString.prefix(8))"
        private let socket: Int32

        init() throws {
            socket = Glibc.socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue), 0)
            var name = sockaddr_un()
            name.sun_family = sa_family_t(AF_UNIX)
            withUnsafeMutableBytes(of: &name.sun_path) { $0.copyBytes(from: address.utf8) }
            let socket = socket
            let isBound = withUnsafePointer(to: &name) { pointer in
                pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                    bind(socket, $0, socklen_t(MemoryLayout<sockaddr_un>.size)) == 0
                }
            }
            try require(isBound)
        }

        deinit {
            close(socket)
            unlink(address)
        }

        /// The next message; waits for it.
        func next() async -> String {
            await withCheckedContinuation { continuation in
                Thread.detachNewThread { [socket] in
                    var bytes = [UInt8](repeating: 0, count: 1_000)
                    let count = recv(socket, &bytes, bytes.count, 0)
                    continuation.resume(returning: String(decoding: bytes[..<max(0, count)], as: UTF8.self))
                }
            }
        }
    }

    /// A node whose readiness the test controls.
    private final class Inspector: ClusterInspector {
        let isReady = Atomic(false)

        func report() async -> ClusterReport {
            let leader: UInt64? = isReady.load(ordering: .relaxed) ? 1 : nil
            let partition = ClusterReport.Partition(
                id: 3,
                keys: nil,
                replicas: [1],
                leader: leader,
                term: 1,
                committedIndex: 1,
                appliedIndex: 1
            )
            return ClusterReport(
                cluster: "a",
                answeredBy: 1,
                nodes: [],
                partitions: [partition],
                level: 1,
                upgrade: nil
            )
        }

        func readiness() async -> [ReadinessCheck] { [] }
        func metrics() async -> [MetricFamily] { [] }
    }

    @Test func aNodeHasStartedWhenItIsReadyOrHasWaitedForOthers() async throws {
        let manager = try Manager()
        let inspector = Inspector()
        let (serving, nowServing) = AsyncStream.makeStream(of: Void.self)
        let notice = ReadinessNotifier(
            manager: try require(ServiceManager(environment: ["NOTIFY_SOCKET": manager.address])),
            inspector: inspector,
            serving: serving,
            maxPolls: 2,
            interval: .milliseconds(1)
        )
        let running = Task { try await notice.run() }
        nowServing.finish()
        let waiting = "READY=1\nSTATUS=Serving, but not ready: partition-3-leader: none known"
        await expectEqual(manager.next(), waiting)
        inspector.isReady.store(true, ordering: .relaxed)
        var last = waiting
        while last == waiting { last = await manager.next() }
        expectEqual(last, "READY=1\nSTATUS=Serving")
        running.cancel()
        _ = await running.result
        expect(await manager.next().hasPrefix("STOPPING=1\n"))
    }

    @Test func aNodeThatStopsBeforeServingIsNotReportedAsStarted() async throws {
        let manager = try Manager()
        let inspector = Inspector()
        inspector.isReady.store(true, ordering: .relaxed)
        let (serving, nowServing) = AsyncStream.makeStream(of: Void.self)
        let notice = ReadinessNotifier(
            manager: try require(ServiceManager(environment: ["NOTIFY_SOCKET": manager.address])),
            inspector: inspector,
            serving: serving
        )
        let running = Task { try await notice.run() }
        running.cancel()
        _ = await running.result
        expect(await manager.next().hasPrefix("STOPPING=1\n"))
        nowServing.finish()
    }

    @Test func nothingIsSentWithoutANotificationSocket() {
        expectNil(ServiceManager(environment: [:]))
        expectNil(ServiceManager(environment: ["NOTIFY_SOCKET": "vsock:2:1"]))
        // A missing or invalid socket is ignored.
        for address in ["/nowhere/socket", "/" + String(repeating: "a", count: 200)] {
            ServiceManager(environment: ["NOTIFY_SOCKET": address])?.notify("READY=1")
        }
    }
}
