import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Transactions through three real loops: partitions, oracle, coordinators and participants as they run on machines.
@Suite struct TransactionLoopTests {
    /// Keys of different partitions, if there are four.
    private static let a = OperatorKeys.stored(Array("1/a".utf8))
    private static let b = OperatorKeys.stored(Array("z/b".utf8))
    private static let c = [KeySpace.domain, 0x20, 0x00, 1]
    private static let d = [KeySpace.domain, 0xE0, 0x00, 1]

    private typealias Started = StartedCluster

    @Test func aKeyThatWasWrittenAnywhereIsReadEverywhere() throws {
        let started = try Started()
        for (number, key) in [Self.a, Self.b, Self.c, Self.d].enumerated() {
            let node = UInt64(number % 3 + 1)
            let version = try started.committed([.init(key: key, .put([UInt8(number)]))], at: node)
            for other in 1...3 as ClosedRange<UInt64> {
                try expectEqual(started.latest(key, at: other), StoredEntry(.bytes([UInt8(number)]), version: version))
            }
        }
        started.cluster.end()
    }

    @Test func aTimestampRequestTimesOutOnceWithoutALeader() throws {
        let started = try Started()
        started.cluster.loses = { _ in true }
        var results: [Result<Timestamp, TransactionError>] = []
        started.cluster.loop(1).timestamp(patience: .seconds(1)) { results.append($0) }
        started.cluster.run(milliseconds: 900)
        expectEmpty(results)
        started.cluster.run(milliseconds: 200)
        expectEqual(results, [.failure(.noLeader)])
        started.cluster.loses = { _ in false }
        _ = try started.timestamp()
        expectEqual(results.count, 1)
        started.cluster.end()
    }

    @Test func aWitnessSurvivesEncodingAndALongRequestHasNone() throws {
        let witness = ReadWitness(replica: NodeID(node: NodeID(2), generation: 7), term: Term(300))
        for count in [1, 1_000] {
            let keys = Array(repeating: Self.c + Array(repeating: 1, count: 100), count: count)
            let request = PartitionRequest.read(keys: keys, at: nil, attempt: nil)
            let decoded = try ReadWitness.decode(witness.prefixed(to: request.encoded()))
            expectEqual(decoded.request, request)
            expectEqual(decoded.witness, count == 1 ? witness : nil)
        }
    }

    @Test func keysOfSeveralPartitionsChangeAtomically() throws {
        let started = try Started()
        let before = try started.timestamp()
        let version = try started.committed([
            .init(key: Self.a, .put([1])), .init(key: Self.b, .put([2])), .init(key: Self.c, .add(.init(7))),
            .init(key: Self.d, .insert([4])),
        ])
        try expectEqual(started.read([Self.a, Self.b, Self.c, Self.d], at: before), [nil, nil, nil, nil])
        try expectEqual(
            started.read([Self.a, Self.b, Self.c, Self.d], at: version, node: 2),
            [
                StoredEntry(.bytes([1]), version: version), StoredEntry(.bytes([2]), version: version),
                StoredEntry(.counter(7), version: version), StoredEntry(.bytes([4]), version: version),
            ]
        )
        let counts = started.cluster.loop(1).transactionCounts
        expectComparison(counts.rounds, >=, 2)
        expectComparison(counts.committed, >=, 1)
        started.cluster.end()
    }

    /// A page takes a timestamp first, then goes from partition to partition.
    @Test func everyNodeServingAPageReceivesTheTraceID() throws {
        let started = try Started()
        let cluster = started.cluster
        var reported: [NodeID: [String]] = [:]
        for id in cluster.ids {
            cluster.loop(id.rawValue).onTraced = { trace, work in
                if case .request = work.kind { reported[id, default: []].append(trace) }
            }
        }
        let range = OperatorKeys.range(prefix: [], from: nil)
        var others = 0
        for asker in cluster.ids {
            let loop = cluster.loop(asker.rawValue)
            var page: Result<KeyValuePage, KeyValueError>?
            loop.withTrace("r-\(asker)") {
                loop.page(prefix: [], from: nil, at: nil, limit: 10, .linearizable) { page = $0 }
            }
            expect(cluster.run(milliseconds: 20_000) { page != nil })
            _ = try require(page).get()
            for (descriptor, _) in try require(loop.routing.descriptors(of: range)) {
                let leader = try require(loop.store.leader(of: descriptor.id))
                if leader == asker { continue }
                others += 1
                expectEqual(reported[leader]?.contains("r-\(asker)"), true)
            }
        }
        expectComparison(others, >, 0)
        cluster.end()
    }

    @Test func aRejectionByOnePartitionAbortsAll() throws {
        let started = try Started()
        _ = try started.committed([.init(key: Self.b, .put([1]))])
        let response = started.commit(
            TransactionDraft(changes: [.init(key: Self.a, .put([9])), .init(key: Self.b, .insert([9]))])
        )
        expectEqual(response, .failure(.refused(.checkFailed, key: Self.b)))
        try expectNil(started.latest(Self.a))
        _ = try started.committed([.init(key: Self.a, .put([3]))])
        started.cluster.end()
    }

    @Test func boundsHoldOverPartitions() throws {
        let started = try Started()
        _ = try started.committed([.init(key: Self.a, .add(.init(5)))])
        let move = { (amount: Int64) in
            started.commit(
                TransactionDraft(changes: [
                    .init(key: Self.a, .add(.init(-amount, floor: 0))), .init(key: Self.c, .add(.init(amount))),
                ])
            )
        }
        expect(try move(3)?.get() != nil)
        expectEqual(move(3), .failure(.refused(.boundReached, key: Self.a)))
        try expectEqual(started.latest(Self.a)?.content, .counter(2))
        try expectEqual(started.latest(Self.c)?.content, .counter(3))
        started.cluster.end()
    }

    @Test func readsAreValidatedAtCommit() throws {
        let started = try Started()
        _ = try started.committed([.init(key: Self.a, .put([1]))])
        let start = try started.timestamp()
        _ = try started.committed([.init(key: Self.a, .put([2]))], at: 2)
        for other in [Self.a, Self.b] {
            let response = started.commit(
                TransactionDraft(start: start, reads: [Self.a], changes: [.init(key: other, .put([3]))])
            )
            expectEqual(response, .failure(.conflict(key: Self.a)))
        }
        started.cluster.end()
    }

    @Test func timestampsIncreaseAcrossOracles() throws {
        let started = try Started()
        var last = Timestamp.zero
        for round in 0..<4 {
            for node in started.cluster.ids where started.cluster.nodes[node]?.loop != nil {
                let next = try started.timestamp(at: node.rawValue)
                expectComparison(next, >, last)
                last = next
            }
            let leader = try require(
                started.cluster.loop(UInt64(round % 3 + 1)).store.leader(of: StoreLoop.metaPartition)
            )
            started.cluster.node(leader.rawValue).kill()
            try started.cluster.node(leader.rawValue).start(Self.options)
            started.cluster.run(milliseconds: 3_000)
        }
        started.cluster.end()
    }

    @Test func lostRequestsAreRetried() throws {
        let started = try Started()
        let home = try require(started.cluster.loop(1).routing.partition(of: Self.c))
        let leader = try require(started.cluster.loop(1).store.leader(of: home))
        let other = try require(started.cluster.ids.first { $0 != leader })
        var lost = 0
        started.cluster.loses = { message in
            guard lost < 3, case .forwarded(let forwarded) = message, case .request(home, _) = forwarded.content else {
                return false
            }
            lost += 1
            return true
        }
        let began = started.cluster.nanoseconds
        _ = try started.committed([.init(key: Self.c, .put([1]))], at: other.rawValue)
        expectEqual(lost, 3)
        expectComparison(started.cluster.nanoseconds - began, <, 4_000_000_000)
        try expectEqual(started.latest(Self.c)?.content, .bytes([1]))
        started.cluster.end()
    }

    /// A paused leader does not know yet that it was deposed. It must not serve reads from its own state, either of the
    /// latest version or at a timestamp of its own.
    @Test func aStaleLeaderServesNoBalance() throws {
        let started = try Started()
        let cluster = started.cluster
        let balance = Self.c
        _ = try started.committed([.init(key: balance, .add(.init(100)))])
        let home = try require(cluster.loop(1).routing.partition(of: balance))
        let stale = try require(cluster.loop(1).store.leader(of: home))
        let others = cluster.ids.filter { $0 != stale }
        cluster.loses = { $0.from == stale || $0.to == stale }
        cluster.run(milliseconds: 2)
        cluster.node(stale.rawValue).halt()
        let haveLeaders = cluster.run(milliseconds: 20_000) {
            [home, StoreLoop.metaPartition].allSatisfy { partition in
                others.contains(cluster.loop(others[0].rawValue).store.leader(of: partition) ?? stale)
            }
        }
        expect(haveLeaders)
        _ = try started.committed([.init(key: balance, .add(.init(-40)))], at: others[0].rawValue)

        cluster.node(stale.rawValue).goOn()
        let loop = cluster.loop(stale.rawValue)
        expectEqual(loop.store.leader(of: home), stale)
        var latest: Result<StoredEntry?, TransactionError>?
        loop.latest(of: balance, patience: .seconds(2)) { latest = $0 }
        var snapshot: Result<[StoredEntry?], TransactionError>?
        loop.timestamp(patience: .seconds(2)) { timestamp in
            switch timestamp {
            case .success(let timestamp):
                loop.entries(of: [balance], at: timestamp, patience: .seconds(2)) { snapshot = $0 }
            case .failure(let error): snapshot = .failure(error)
            }
        }
        cluster.run(milliseconds: 20_000) { latest != nil && snapshot != nil }
        expectThrows(TransactionError.self) { try latest?.get() }
        expectThrows(TransactionError.self) { try snapshot?.get() }

        // Once it reaches the other nodes, it returns the current value.
        cluster.loses = { _ in false }
        try expectEqual(started.latest(balance, at: stale.rawValue)?.content, .counter(60))
        cluster.end()
    }

    /// A transaction prepared after a read must commit above it, which is impossible for a read in the future.
    @Test(arguments: [Duration?.none, .milliseconds(500), .seconds(3)])
    func readsAtFutureTimestampsAreRejected(lead: Duration?) throws {
        let started = try Started()
        _ = try started.timestamp()
        let refused = TransactionError.invalid(FieldError("timestamp", "must not lie in the future"))
        let loop = started.cluster.loop(1)
        let future = lead.map { loop.clusterTime.advanced(by: $0) } ?? .max
        var entries: Result<[StoredEntry?], TransactionError>?
        loop.entries(of: [Self.c], at: future, patience: .seconds(5)) { entries = $0 }
        var page: Result<EntryPage, TransactionError>?
        loop.scan(KeyRange([], Self.c), at: future, limit: ScanLimit(entries: 1), patience: .seconds(5)) { page = $0 }
        started.cluster.run(milliseconds: 20_000) { entries != nil && page != nil }
        expectEqual(entries, .failure(refused))
        expectEqual(page, .failure(refused))
        let moment = try started.committed([.init(key: Self.a, .put([1])), .init(key: Self.c, .put([1]))])
        // Another node has not seen this timestamp yet, and verifies that it was issued.
        let seen = try started.read([Self.a, Self.c], at: moment, node: 3)
        expectEqual(seen.map { $0?.content }, [.bytes([1]), .bytes([1])])
        started.cluster.end()
    }

    @Test func severalRangesAreScannedAtOnceAndInTheirOrder() throws {
        let started = try Started()
        for key in [Self.a, Self.b, Self.c] { _ = try started.committed([.init(key: key, .put(key))]) }
        let moment = try started.timestamp()
        let loop = started.cluster.loop(2)
        var pages: Result<[EntryPage], TransactionError>?
        let ranges = [Self.c, Self.a, Self.b].map { KeyRange($0, $0 + [0]) }
        loop.scan(ranges, at: moment, limit: ScanLimit(entries: 5), patience: .seconds(5)) { pages = $0 }
        started.cluster.run(milliseconds: 20_000) { pages != nil }
        try expectEqual(require(pages).get().map { $0.entries.map(\.key) }, [[Self.c], [Self.a], [Self.b]])
        // Warms every node's routing table.
        for key in [Self.a, Self.b, Self.c] {
            expectEqual(loop.view.partitionRange(of: key), loop.routing.descriptor(of: key)?.range)
        }
        started.cluster.end()
    }

    @Test func everyConcurrentCallerGetsATimestamp() throws {
        let started = try Started()
        let many = TimestampOracle.maxTimestamps + 5_000
        var given: [Timestamp] = []
        for _ in 0..<many { started.cluster.loop(2).transactions.wantTimestamp { given.append($0) } }
        started.cluster.run(milliseconds: 1_000) { given.count == many }
        expectEqual(Set(given).count, many)
        var refusal: Result<Timestamp, TransactionError>?
        for _ in 0...TransactionsOptions().maxTimestampCallers {
            started.cluster.loop(2).timestamp(patience: .seconds(1)) { result in
                if case .failure = result { refusal = refusal ?? result }
            }
        }
        expectEqual(refusal, .failure(.overloaded))
        started.cluster.run(milliseconds: 1_000)
        started.cluster.end()
    }

    @Test func callersShareTheNextTimestampRequestWhileFourAreInFlight() throws {
        let started = try Started()
        let cluster = started.cluster
        let leader = try require(cluster.loop(1).store.leader(of: StoreLoop.metaPartition))
        let other = try require(cluster.ids.first { $0 != leader })
        _ = try started.timestamp(at: other.rawValue)
        let transactions = cluster.loop(other.rawValue).transactions
        let before = transactions.counts.timestampBatches
        var given: [Int] = []
        /// Callers arrive one by one while the first request is in flight.
        func want(_ callers: Int...) {
            for (place, caller) in callers.enumerated() {
                cluster.at(cluster.nanoseconds + UInt64(place) * 300_000) {
                    transactions.wantTimestamp { _ in given.append(caller) }
                }
            }
        }
        want(1, 2, 3, 4, 5, 6)
        expect(cluster.run(milliseconds: 5) { given == [1, 2, 3, 4, 5, 6] })
        expectEqual(transactions.counts.timestampBatches, before + 5)

        // If all four are lost, later callers do not wait for their retries.
        var lost = 0
        cluster.loses = { message in
            guard lost < 4, message.from == other, case .forwarded(let forwarded) = message,
                case .request(StoreLoop.metaPartition, _) = forwarded.content
            else { return false }
            lost += 1
            return true
        }
        want(7, 8, 9, 10, 11)
        expect(cluster.run(milliseconds: 50) { given.last == 11 })
        expectEqual(given.count, 7)
        expect(cluster.run(milliseconds: 1_000) { given.count == 11 })
        cluster.end()
    }

    @Test func leadersGarbageCollectBelowTheSafePoint() throws {
        var options = Self.options
        options.transactions.collection.waitTicks = 50
        options.transactions.collection.stepTicks = 2
        options.transactions.collection.pieceRows = 3
        options.transactions.collection.retention = .seconds(2)
        options.transactions.collection.recordRetention = .seconds(10)
        let started = try Started(options: options)
        let start = try started.timestamp()
        for value in 0..<10 as Range<UInt8> { _ = try started.committed([.init(key: Self.a, .put([value]))]) }
        // A transaction whose outcome did not reach all participants.
        started.cluster.loses = { message in
            guard case .forwarded(let forwarded) = message, case .request(_, let bytes) = forwarded.content else {
                return false
            }
            if case .settle? = try? PartitionRequest(encoded: bytes) { return true } else { return false }
        }
        _ = try started.committed([.init(key: Self.a, .put([99])), .init(key: Self.c, .put([99]))])
        started.cluster.run(milliseconds: 3_000)
        started.cluster.loses = { _ in false }
        started.cluster.run(milliseconds: 40_000)
        var response: Result<[StoredEntry?], TransactionError>?
        started.cluster.loop(1).entries(of: [Self.b], at: start, patience: .seconds(5)) { response = $0 }
        started.cluster.run(milliseconds: 20_000) { response != nil }
        expectEqual(response, .failure(.snapshotTooOld))
        try expectEqual(started.latest(Self.a)?.content, .bytes([99]))
        for id in started.cluster.ids {
            let store = started.cluster.loop(id.rawValue).store
            for partition in store.partitions where partition != StoreLoop.metaPartition {
                let machine = try require(store.machine(of: partition))
                let keys = machine.reader.keys
                for space in [PartitionKeys.Space.history, PartitionKeys.Space.records] {
                    try expectEqual(machine.reader.reader.iterator(over: keys.all(space)).seekToFirst(), false)
                }
            }
        }
        started.cluster.end()
    }

    /// An engine keeps running after an unreadable block, so the store must stop. Otherwise reads of that key at the
    /// leader would never succeed, although other replicas are intact.
    @Test(arguments: [EngineError.corruption("block"), .inputOutput("sector")], [false, true])
    func aLeaderThatCannotReadARowStopsAndAnotherResponds(failure: EngineError, scans: Bool) throws {
        let started = try Started()
        let cluster = started.cluster
        let version = try started.committed([.init(key: Self.c, .put([1]))])
        let moment = try started.timestamp()
        let home = try require(cluster.loop(1).routing.partition(of: Self.c))
        let leader = try require(cluster.loop(1).store.leader(of: home))
        let other = try require(cluster.ids.first { $0 != leader })
        let broken = cluster.node(leader.rawValue)
        broken.mayFail = true
        let engine = try require(broken.failing)
        engine.unreadable = (PartitionKeys(home).all(PartitionKeys.Space.current), failure)
        // A cached version would bypass the engine.
        cluster.loop(leader.rawValue).store.versions.removeAll()

        var response: Result<StoredEntry?, TransactionError>?
        let loop = cluster.loop(other.rawValue)
        if scans {
            let range = KeyRange(Self.c, Self.c + [0])
            loop.scan(range, at: moment, limit: ScanLimit(entries: 1), patience: .seconds(20)) { result in
                response = result.map { $0.entries.first?.entry }
            }
        } else {
            loop.latest(of: Self.c, patience: .seconds(20)) { response = $0 }
        }
        expect(cluster.run(milliseconds: 1_000) { !broken.failures.isEmpty })
        expectEqual(broken.failures, [.stateMachine(home, .engine(failure))])
        expectNil(response)
        broken.kill()
        expect(cluster.run(milliseconds: 20_000) { response != nil })
        let entry = try require(response).get()
        expectEqual(entry, StoredEntry(.bytes([1]), version: version))
        cluster.end()
    }

    @Test func anyReadErrorStopsTheStore() throws {
        var options = Self.options
        options.transactions.collection.waitTicks = 10
        options.transactions.collection.longestWaitTicks = 10
        let key = Array("1/a".utf8)
        let spaces = [PartitionKeys.Space.current, PartitionKeys.Space.current, PartitionKeys.Space.records]
        for (reader, space) in spaces.enumerated() {
            let started = try Started(options: options)
            let cluster = started.cluster
            let loop = cluster.loop(1)
            let home = try require(loop.routing.partition(of: OperatorKeys.stored(key)))
            let leader = try require(loop.store.leader(of: home))
            // Any node reads old versions; only the leader scans records.
            let broken = cluster.node(space == PartitionKeys.Space.records ? leader.rawValue : 1)
            broken.mayFail = true
            let engine = try require(broken.failing)
            // A later read would succeed.
            engine.heals = true
            engine.unreadable = (PartitionKeys(home).all(space), .corruption("block"))
            switch reader {
            case 0: loop.value(of: key, .stale) { _ in }
            case 1: loop.page(prefix: key, from: nil, at: nil, limit: 1, .stale) { _ in }
            default: break
            }
            expect(cluster.run(milliseconds: 5_000) { !broken.failures.isEmpty }, "reader \(reader)")
            expectEqual(broken.failures, [.stateMachine(home, .engine(.corruption("block")))])
            cluster.end()
        }
    }

    static var options: StoreLoopOptions {
        var options = StoreLoopOptions()
        options.reservedDiskBytes = 0
        options.criticalDiskBytes = 0
        options.resumeDiskBytes = 0
        options.placement = PlacementOptions()
        return options
    }

    @Test func orphanedTransactionsAreResolvedByOtherNodes() throws {
        let started = try Started()
        let cluster = started.cluster
        _ = try started.committed([.init(key: Self.a, .add(.init(10))), .init(key: Self.c, .add(.init(10)))])
        // A coordinator that leads none of the partitions involved crashes at each step of the transaction.
        for step in 1...12 as ClosedRange<UInt64> {
            let leaders = [Self.a, Self.c].compactMap { key in
                cluster.loop(1).routing.partition(of: key).flatMap { cluster.loop(1).store.leader(of: $0) }
            }
            guard let victim = cluster.ids.first(where: { !leaders.contains($0) }) else { continue }
            let loop = cluster.loop(victim.rawValue)
            var reported: Result<Timestamp, TransactionError>?
            loop.commit(
                TransactionDraft(changes: [
                    .init(key: Self.a, .add(.init(-1))), .init(key: Self.c, .add(.init(1))),
                ]),
                loop.transactionAttempt(age: nil),
                patience: .seconds(5)
            ) { reported = $0 }
            cluster.run(milliseconds: step) { reported != nil }
            cluster.node(victim.rawValue).kill()
            cluster.run(milliseconds: 4_000)
            try cluster.node(victim.rawValue).start(Self.options)
            cluster.run(milliseconds: 2_000)
            // An exclusive use waits until all intents on the keys are resolved.
            let start = try started.timestamp()
            let both = try started.read([Self.a, Self.c], at: start)
            let values = both.map { entry in if case .counter(let value)? = entry?.content { value } else { Int64(0) } }
            expectEqual(values.reduce(0, +), 20, "step \(step)")
            let check = TransactionDraft(
                checks: [.init(key: Self.a, .exists), .init(key: Self.c, .exists)],
                changes: [.init(key: Self.b, .put([UInt8(step)]))]
            )
            expect(try started.commit(check)?.get() != nil, "step \(step)")
        }
        cluster.end()
    }
}
