import KVStore
import ModelStore
import Testing

@testable import KVService

/// One node's service with the namespace `shop`. Its background work runs only within ``pass(seconds:)``.
final class World: Sendable {
    let model: ModelBackend
    let service: NamespaceService

    /// Sleeping advances the model's clock.
    init(_ model: ModelBackend, _ configure: (inout NamespaceService.Options) -> Void = { _ in }) {
        var options = NamespaceService.Options()
        configure(&options)
        self.model = model
        service = NamespaceService(Database(model), options: options) { model.advance(by: $0) }
    }

    static func make(
        quotaBytes: Int64 = 1 << 30,
        _ configure: (inout NamespaceService.Options) -> Void = { _ in }
    ) async throws -> (World, NamespaceView) {
        let world = World(ModelBackend(), configure)
        _ = try await world.service.create("shop", quotaBytes: quotaBytes, maxLeaseSeconds: 30)
        return (world, try await world.shop)
    }

    /// With the latest record.
    var shop: NamespaceView {
        get async throws {
            try await service.refresh()
            return try await service.open("shop")
        }
    }

    var now: Timestamp { get async throws { try await service.database.snapshot().timestamp } }

    var breaches: [String] {
        get async throws { try await NamespaceVerification(service.database.snapshot()).breaches }
    }

    /// Returns a worker that has seen the present leases.
    func worker() async throws -> ExpiryWorker {
        let worker = ExpiryWorker(service, try await shop)
        try await worker.follow(wait: .zero)
        return worker
    }

    func pass(seconds: Double, _ worker: inout ExpiryWorker) async throws {
        for _ in 0..<Int(seconds * 2) {
            try await worker.follow(wait: .zero)
            model.advance(by: .milliseconds(500))
            repeat { try await worker.follow(wait: .zero) } while await worker.runJobs()
        }
    }

    func measured() async throws -> NamespaceView {
        try await service.flushUsage()
        try await service.measure(try await shop.namespace.id)
        return try await shop
    }

    enum Break: CaseIterable { case restore, recovery }

    /// Returns the cluster that continues with the present data.
    func after(_ kind: Break) async throws -> World {
        let now = try await now
        guard kind == .restore else {
            model.recoveredAt = now
            return self
        }
        let restored = ModelBackend(startMilliseconds: now.milliseconds + 1_000)
        for item in model.contents { restored.restore(item.key, item.entry) }
        return World(restored) { $0.cluster = "restored" }
    }
}

extension ExpiryWorker {
    /// Works through each lane in turn. Returns false if there was no job.
    func runJobs() async -> Bool {
        var hadJob = false
        for lane in ExpirySchedule.Lane.allCases {
            guard let job = startJob(in: lane) else { continue }
            await work(in: lane, from: job)
            hadJob = true
        }
        return hadJob
    }
}

func b(_ text: String) -> [UInt8] { Array(text.utf8) }

func text(_ bytes: [UInt8]) -> String { String(decoding: bytes, as: UTF8.self) }

/// Returns the code of the rejection, or nil if `body` succeeds.
func code(_ body: () async throws -> Any?) async throws -> ServiceError.Code? {
    do { _ = try await body() } catch let error as ServiceError { return error.code }
    return nil
}

func until(_ holds: () async throws -> Bool) async rethrows {
    while try await !holds() { await Task.yield() }
}

extension NamespaceView {
    var contents: [String: PlainValue] { get async throws { try await keys.list(KeySelection()).contents } }

    @discardableResult
    func put(_ key: String, _ value: String = "1", _ lifetime: KeyLifetime = .permanent) async throws -> Timestamp {
        try await keys.put(b(value), at: b(key), lifetime: lifetime)
    }

    func put(count: Int, prefix: String, _ lifetime: KeyLifetime = .permanent) async throws {
        for start in stride(from: 0, to: count, by: 120) {
            let numbers = start..<min(count, start + 120)
            try await run {
                $0.writes = numbers.map { .init(key: b("\(prefix)\($0)"), .put([49]), lifetime: lifetime) }
            }
        }
    }

    @discardableResult
    func run(id: String? = nil, _ build: (inout TransactionRequest) -> Void) async throws -> TransactionResult {
        var request = TransactionRequest()
        request.identity = id.map { .init(id: $0, digest: [UInt8](repeating: 0, count: 32)) }
        build(&request)
        return try await keys.execute(request)
    }

    func add(_ delta: Int64, to key: String) async throws {
        try await run { $0.writes = [.init(key: b(key), .add(.init(delta)))] }
    }

    func grant(_ seconds: Int64 = 10) async throws -> LeaseID { try await grantLease(ttlSeconds: seconds).id }

    @discardableResult
    func take(_ name: String, _ lease: LeaseID, wait: Duration = .zero) async throws -> Timestamp {
        try await lock(b(name), lease: lease, value: [], wait: wait).token
    }

    /// Starts a request for a held lock, and returns once it is in the queue.
    func queue(for name: String, _ lease: LeaseID) async throws -> Task<Timestamp, any Error> {
        let before = try await lockState(b(name))?.waiters
        let task = Task { try await take(name, lease, wait: .seconds(60)) }
        try await until { try await lockState(b(name))?.waiters != before }
        return task
    }

    /// Requests the lock `job`, and keeps the request queued. Returns nil if it is granted.
    func stayQueued(_ lease: LeaseID, wait: Duration = .zero) async throws -> ServiceError.Code? {
        try await code { try await lock(b("job"), lease: lease, value: [], wait: wait, staysQueued: true) }
    }

    func write(fencedBy token: Timestamp, of name: String = "job") async throws {
        try await run { request in
            request.lockChecks = [(b(name), token)]
            request.writes = [.init(key: b(name), .put([49]))]
        }
    }
}
