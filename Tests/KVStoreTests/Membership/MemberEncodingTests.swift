import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// The formats of membership, on disk and between nodes.
@Suite struct MemberEncodingTests {
    private let file: MemberFile
    private let topology: Topology
    private let disk = SimulatedDisk(seed: 1)

    init() throws {
        let cluster = ClusterRecord(revision: 9, level: .oldest).declaringLost([NodeID(3)])
        var topology = Topology(
            founders: [(NodeID(1), "a:1"), (NodeID(3), "")],
            partitions: [PartitionID(1)],
            cluster: cluster
        )
        _ = try topology.apply(.join(NodeLocation(address: "b:1", http: "b:2", zone: "z"), ticket: 5), heard: [])
        self.topology = topology.planned([NodeID(4): NodeHealth(disk: .max)])
        var history = DiskHistory(disk: 7, start: Watermark(run: 1, batch: 2))
        history.begin(Watermark(run: 2, batch: 300))
        var file = MemberFile(node: NodeID(1), cluster: ClusterID(1), history: history, topology: self.topology)
        file[NodeID(4)] = PeerMemory(disk: .max, watermark: Watermark(run: 8, batch: 10))
        file.doubted = [ReplicaName(partition: PartitionID(1), id: NodeID(node: NodeID(1), generation: 2))]
        self.file = file
    }

    private var hello: Hello {
        var hello = Hello(cluster: ClusterID(1), node: NodeID(1), incarnation: 1, traffic: .consensus)
        hello.introduction = Introduction(history: file.history, revision: 9, memory: file.peers[0].memory)
        return hello
    }

    private var state: NodeResponse {
        let location = NodeLocation(address: "a:1")
        let report = MemberReport(
            revision: 9,
            watermark: file.history.watermark,
            location: location,
            damaged: file.doubted ?? [],
            checksums: (file.doubted ?? []).flatMap { replica in
                [nil, 7].map { ChecksumReport(replica: replica, index: LogIndex(300), checksum: $0) }
            }
        )
        return .state(NodeState(member: report))
    }

    @Test func messagesSurviveEncoding() throws {
        var bytes: [UInt8] = []
        hello.encode(into: &bytes)
        var reader = FieldReader(bytes)
        try expectEqual(Hello(from: &reader), hello)
        try expectEqual(NodeResponse(encoded: state.encoded), state)
        try expectEqual(NodeRequest(encoded: NodeRequest.topology(topology).encoded), .topology(topology))
    }

    @Test func changedMessagesAreReadOrRejected() {
        var greeting: [UInt8] = []
        hello.encode(into: &greeting)
        let decoders: [([UInt8], ([UInt8]) -> Bool)] = [
            (NodeRequest.topology(topology).encoded, { (try? NodeRequest(encoded: $0)) != nil }),
            (state.encoded, { (try? NodeResponse(encoded: $0)) != nil }),
            (greeting, { (try? Frame(.hello, body: $0)) != nil }),
        ]
        var random = SeededGenerator(seed: 1)
        for (original, decodes) in decoders {
            var rejected = 0
            for _ in 0..<2_000 {
                var bytes = original
                for _ in 0...random.draw(below: 3) {
                    bytes[random.draw(below: bytes.count)] = UInt8(random.draw(below: 256))
                }
                if !decodes(bytes) { rejected += 1 }
            }
            expect((1..<2_000).contains(rejected), "\(rejected)")
        }
    }

    @Test func aDamagedFileCountsAsMissing() throws {
        try file.write(to: disk.directory("log"))
        try expectEqual(MemberFile.read(from: disk.directory("log")), file)
        for offset in try require(disk.contents("log", "members")).indices {
            disk.corrupt("log", "members", at: offset, mask: 4)
            try expectNil(MemberFile.read(from: disk.directory("log")))
            disk.corrupt("log", "members", at: offset, mask: 4)
        }
    }

    @Test(arguments: 1...8) func aPowerFailureLeavesTheOldFileOrTheNewOne(operation: Int) throws {
        try file.write(to: disk.directory("log"))
        var next = file
        next.history.begin(Watermark(run: 3, batch: 400))
        disk.powerFails(atOperation: disk.operations + operation)
        let isWritten = (try? next.write(to: disk.directory("log"))) != nil
        disk.losePower(.some)
        let found = try MemberFile.read(from: disk.directory("log"))
        expect(found == next || (found == file && !isWritten))
    }

    @Test func watermarksCountOnlyForTheRunThatWroteThem() throws {
        let directory = disk.directory("log")
        try file.write(to: directory)
        var later = file
        later[NodeID(4)]?.watermark = Watermark(run: 8, batch: 11)
        try later.writeWatermarks(to: directory)
        try expectEqual(MemberFile.read(from: directory), later)
        later[NodeID(4)]?.watermark = nil
        later.history.begin(Watermark(run: 3, batch: 400))
        try later.write(to: directory)
        try expectEqual(MemberFile.read(from: directory), later)
    }

    @Test func aHistoryIncludesOnlyItsOwnPast() {
        var history = file.history
        history.synced = 500
        let marks: [(run: UInt64, batch: UInt64, isIncluded: Bool)] = [
            (1, 300, true), (1, 301, false), (2, 500, true), (2, 501, false), (9, 2, true), (9, 3, false),
        ]
        for mark in marks {
            expectEqual(history.includes(Watermark(run: mark.run, batch: mark.batch)), mark.isIncluded)
        }
        for run: UInt64 in 10..<60 { history.begin(Watermark(run: run, batch: 500 + run)) }
        expectEqual(history.starts.count, 32)
        expect(history.includes(Watermark(run: 2, batch: 500)))
    }

    @Test func lostNodesKeepLaterFields() throws {
        let record = try ClusterRecord(encoded: [1, 7, 2, 0, 2, 1, 9]).declaringLost([NodeID(3)]).declaringLost([
            NodeID(5)
        ])
        expectEqual(record.encoded, [1, 7, 2, 0, 1, 3, 2, 3, 5, 2, 1, 9])
        expectEqual(record.raised(to: 3).lost, [NodeID(3), NodeID(5)])
    }
}
