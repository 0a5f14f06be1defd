import KVStore
import ModelStore
import Raft
import TestAssertions
import Testing

@testable import KVService

/// Compares random transactions of all operations with a model that applies them one after the other.
@Suite struct TransactionModelTests {
    @Test(arguments: 0..<8 as Range<UInt64>) func aTransactionIsDoneAsAskedOrRefused(seed: UInt64) async throws {
        let world = World(ModelBackend())
        _ = try await world.service.create("shop", hasKeyMetadata: seed & 1 == 1)
        let shop = try await world.shop
        var model = SequentialModel(hasCounters: !shop.namespace.hasKeyMetadata)
        var generator = RequestGenerator(random: SeededGenerator(seed: seed))
        var outcomes: Set<ServiceError.Code?> = []
        for step in 0..<400 {
            if step.isMultiple(of: 25) { try await replaceLease(of: &model, shop) }
            model.past.append((try await world.now, model.keys))
            model.prefix = generator.pick([[], [], [], b("a")])
            let request = generator.request(id: "t\(step)", for: model)
            outcomes.insert(try await compare(request, shop.limited(to: model.prefix), with: &model))
            let stored = try await shop.keys.list(KeySelection()).items
            try requireComparison(stored, ==, model.keys.items(in: KeySelection()), "step \(step): \(request)")
        }
        expect(
            outcomes.isSuperset(of: [nil, .checkFailed, .wrongType, .outsidePrefix, .staleToken, .leaseNotFound]),
            "\(outcomes)"
        )
        let breaches = try await world.breaches
        expectEqual(breaches, [])
    }

    private func replaceLease(of model: inout SequentialModel, _ shop: NamespaceView) async throws {
        if let last = model.grants.last { try await shop.revokeLease(last.lease) }
        for key in model.leased { model.keys[key] = nil }
        model.leased = []
        let lease = try await shop.grant()
        model.grants.append((lease, try await shop.take("a", lease)))
    }

    /// Returns the code of the rejection, or nil after a commit.
    private func compare(
        _ request: TransactionRequest,
        _ view: NamespaceView,
        with model: inout SequentialModel
    ) async throws -> ServiceError.Code? {
        var results: [TransactionResult] = []
        var codes: [ServiceError.Code?] = []
        for _ in 0..<(request.identity == nil ? 1 : 2) {
            codes.append(try await code { results.append(try await view.keys.execute(request)) })
        }
        var after = model
        let refusals = model.failedConditions(of: request).union(
            after.write(request, at: results.first?.timestamp ?? .max)
        )
        try require(codes.allSatisfy { $0.map(refusals.contains) ?? refusals.isEmpty }, "\(refusals): \(request)")
        for result in results {
            let reads = try require(result.reads)
            expectEqual(result.timestamp, results[0].timestamp)
            expectEqual(reads.entries, request.reads.map { model.keys[$0] })
            expectEqual(reads.deleted, request.rangeDeletions.map { model.visible($0).count })
            expectEqual(reads.ranges.map(\.items), request.rangeReads.map { Array(model.visible($0).prefix($1)) })
            expectEqual(reads.ranges.map(\.hasMore), request.rangeReads.map { model.visible($0).count > $1 })
        }
        if refusals.isEmpty { model = after }
        return codes[0]
    }
}

private struct SequentialModel {
    let hasCounters: Bool
    /// Of the caller.
    var prefix: [UInt8] = []
    var keys: [[UInt8]: StoredEntry] = [:]
    var past: [(timestamp: Timestamp, keys: [[UInt8]: StoredEntry])] = []
    /// Only the last lease is alive, and holds the lock. A caller with a prefix cannot use it.
    var grants: [(lease: LeaseID, token: Timestamp)] = []
    var leased: Set<[UInt8]> = []

    func visible(_ selection: KeySelection) -> [EntryPage.Entry] {
        keys.items(in: selection).filter { $0.key.starts(with: prefix) }
    }

    func failedConditions(of request: TransactionRequest) -> Set<ServiceError.Code> {
        var named = request.reads + request.checks.map(\.key) + request.writes.map(\.key)
        var failures: Set<ServiceError.Code> = []
        for check in request.checks {
            let holds =
                switch check.condition {
                case .exists: keys[check.key] != nil
                case .isAbsent: keys[check.key] == nil
                case .hasVersion(let version): keys[check.key]?.version == version
                }
            if !holds { failures.insert(.checkFailed) }
        }
        for (selection, condition) in request.rangeChecks {
            // With a key before all others, every range that leaves the prefix has a key outside it.
            named += (RequestGenerator.keys + [b("0")]).filter(selection.selects)
            let expected = past.last { condition == .isUnchanged(since: $0.timestamp) }?.keys ?? [:]
            if keys.items(in: selection) != expected.items(in: selection) { failures.insert(.checkFailed) }
        }
        if !named.allSatisfy({ $0.starts(with: prefix) }) { failures.insert(.outsidePrefix) }
        if request.lockChecks.contains(where: { $0.token != grants.last?.token }) { failures.insert(.staleToken) }
        return failures
    }

    /// Returns every reason to refuse the writes.
    mutating func write(_ request: TransactionRequest, at version: Timestamp) -> Set<ServiceError.Code> {
        let before = keys
        var failures: Set<ServiceError.Code> = []
        for item in request.rangeDeletions.flatMap(visible) { keys[item.key] = nil }
        for write in request.writes {
            let key = write.key
            if case .insert = write.kind, keys[key] != nil { failures.insert(.checkFailed) }
            switch write.kind {
            case .put(let value), .insert(let value): keys[key] = StoredEntry(.bytes(value), version: version)
            case .delete: keys[key] = nil
            case .add(let addition):
                let sum = (keys[key]?.sum ?? 0) + addition.delta
                if sum < addition.floor ?? .min || sum > addition.ceiling ?? .max { failures.insert(.boundReached) }
                if !hasCounters { failures.insert(.wrongType) }
                keys[key] = StoredEntry(.counter(sum), version: version)
            }
            if let old = before[key], let new = keys[key], (old.sum == nil) != (new.sum == nil) {
                failures.insert(.wrongType)
            }
            leased.remove(key)
            guard case .lease(let id) = write.lifetime else { continue }
            if id != grants.last?.lease || !prefix.isEmpty { failures.insert(.leaseNotFound) }
            leased.insert(key)
        }
        return failures
    }
}

private struct RequestGenerator {
    static let keys = ["a", "a1", "a2", "a3", "b", "b1"].map(b)

    var random: SeededGenerator

    mutating func pick<Value>(_ values: [Value]) -> Value { values[Int.random(in: values.indices, using: &random)] }

    mutating func request(id: String, for model: SequentialModel) -> TransactionRequest {
        var request = TransactionRequest()
        request.identity = pick([nil, .init(id: id, digest: [UInt8](repeating: 0, count: 32))])
        for key in Self.keys.shuffled(using: &random).prefix(pick([0, 1, 2, 3])) {
            request.writes.append(write(key, model))
        }
        for _ in 0..<pick([1, 2, 4]) {
            let key = pick(Self.keys)
            let past = pick(Array(model.past.suffix(4)))
            switch pick(Array(0..<9)) {
            case 0, 1: request.reads.append(key)
            case 2, 3: request.rangeReads.append((selection(), pick([1, 3])))
            case 4, 5: request.rangeDeletions.append(selection())
            case 6:
                let version = past.keys[key]?.version ?? past.timestamp
                request.checks.append(.init(key: key, pick([.exists, .isAbsent, .hasVersion(version)])))
            case 7: request.rangeChecks.append((selection(), pick([.isEmpty, .isUnchanged(since: past.timestamp)])))
            default: request.lockChecks.append((b("a"), pick(Array(model.grants.suffix(2))).token))
            }
        }
        return request
    }

    private mutating func write(_ key: [UInt8], _ model: SequentialModel) -> TransactionRequest.Write {
        let value = b(pick(["", "x", "yz"]))
        let lease = pick(Array(model.grants.suffix(2))).lease
        switch pick(Array(0..<(model.hasCounters ? 9 : 6))) {
        case 0: return .init(key: key, .delete)
        case 1...4:
            let lifetime: KeyLifetime = pick([.permanent, .permanent, .seconds(60), .lease(lease)])
            return .init(key: key, pick([.put(value), .insert(value)]), lifetime: lifetime)
        default:
            return .init(key: key, .add(.init(pick([-2, 0, 1, 3]), floor: pick([nil, 0]), ceiling: pick([nil, 3]))))
        }
    }

    private mutating func selection() -> KeySelection {
        let bounds = [pick(Self.keys), pick(Self.keys)].sorted { $0.lexicographicallyPrecedes($1) }
        return KeySelection(
            prefix: pick([nil, b("a"), b("b")]),
            start: pick([nil, bounds[0]]),
            end: pick([nil, bounds[1]])
        )
    }
}

extension KeySelection {
    fileprivate func selects(_ key: [UInt8]) -> Bool {
        key.starts(with: prefix ?? []) && !key.lexicographicallyPrecedes(start ?? [])
            && key.lexicographicallyPrecedes(end ?? [255])
    }
}

extension [[UInt8]: StoredEntry] {
    fileprivate func items(in selection: KeySelection) -> [EntryPage.Entry] {
        RequestGenerator.keys.filter(selection.selects).compactMap { key in
            self[key].map { EntryPage.Entry(key: key, entry: $0) }
        }
    }
}
