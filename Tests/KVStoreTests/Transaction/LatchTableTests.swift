import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

@Suite struct LatchTableTests {
    @Test(arguments: [
        (reading("k"), reading("k"), true), (adding(1, to: "k"), adding(2, to: "k"), true),
        (reading("k"), adding(1, to: "k"), false), (adding(1, to: "k"), reading("k"), false),
        (putting("k"), reading("k"), false), (reading("k"), putting("k"), false),
        (putting("k"), adding(1, to: "k"), false), (adding(1, to: "k"), putting("k"), false),
        (putting("k"), putting("k"), false), (putting("k"), putting("l"), true),
    ])
    func onlyTwoSharedOrTwoAdditiveLatchesAreCompatible(
        held: TransactionDraft,
        wanted: TransactionDraft,
        goTogether: Bool
    ) {
        var latches = LatchTable()
        latches.acquire(Claims(of: held), for: 1)
        expectEqual(latches.conflict(with: Claims(of: wanted)) == nil, goTogether)
    }

    @Test func aCheckIsARead() {
        var latches = LatchTable()
        latches.acquire(Claims(of: TransactionDraft(checks: [.init(key: bytes("k"), .isAbsent)])), for: 1)
        expectEqual(latches.conflict(with: Claims(of: putting("k")))?.0, 1)
        expectNil(latches.conflict(with: Claims(of: reading("k"))))
    }

    @Test(arguments: [putting("b"), adding(1, to: "b"), TransactionDraft(changes: [.init(key: bytes("b"), .delete)])])
    func aRangeAndAChangeInsideItExcludeEachOther(change: TransactionDraft) {
        let scan = TransactionDraft(start: 1, ranges: [KeyRange(bytes("a"), bytes("c"))])
        var latches = LatchTable()
        latches.acquire(Claims(of: scan), for: 1)
        expectEqual(latches.conflict(with: Claims(of: change))?.0, 1)
        expectNil(latches.conflict(with: Claims(of: reading("b"))))
        expectNil(latches.conflict(with: Claims(of: scan)))
        expectNil(latches.conflict(with: Claims(of: putting("c"))))
        latches.release(1)
        latches.acquire(Claims(of: change), for: 2)
        expectEqual(latches.conflict(with: Claims(of: scan))?.0, 2)
    }

    @Test func aReleasedLatchBlocksNothingAndReleasingOneThatIsNotHeldIsHarmless() {
        var latches = LatchTable()
        latches.acquire(Claims(of: putting("k", "l")), for: 1)
        latches.release(2)
        expect(latches.holds(1))
        expect(!latches.isEmpty)
        latches.release(1)
        expectNil(latches.conflict(with: Claims(of: putting("k", "l"))))
        expect(latches.isEmpty)
    }

    @Test func aTransactionThatReadsAndWritesAKeyStillBlocksAdditionsToIt() {
        var draft = adding(1, to: "k")
        draft.start = 1
        draft.reads = [bytes("k")]
        var latches = LatchTable()
        latches.acquire(Claims(of: draft), for: 1)
        expectEqual(latches.conflict(with: Claims(of: adding(1, to: "k")))?.0, 1)
        expectEqual(latches.conflict(with: Claims(of: draft))?.0, 1)
    }

    @Test func writersOfAnyOfTheKeysAreListedOnceAndReadersAreNot() {
        var latches = LatchTable()
        latches.acquire(Claims(of: putting("k", "l")), for: 2)
        latches.acquire(Claims(of: reading("m")), for: 1)
        latches.acquire(Claims(of: adding(1, to: "n")), for: 3)
        expectEqual(latches.holders(changing: [bytes("n"), bytes("k"), bytes("l"), bytes("m")]), [2, 3])
        expectEqual(latches.holders(changing: KeyRange(bytes("a"), bytes("m"))), [2])
    }

    /// A plain list of claims, searched linearly.
    private struct Model {
        var held: [(number: UInt64, claims: Claims)] = []

        func conflict(with wanted: Claims, where counts: (UInt64) -> Bool) -> UInt64? {
            for claim in wanted.points {
                for (number, claims) in held where counts(number) {
                    let isInTheWay = claims.points.contains {
                        $0.key == claim.key && !$0.mode.isCompatible(with: claim.mode)
                    }
                    if isInTheWay { return number }
                }
                guard claim.mode.changes else { continue }
                let range = held.first { counts($0.number) && $0.claims.ranges.contains { $0.contains(claim.key) } }
                if let range { return range.number }
            }
            for range in wanted.ranges {
                if let number = changers(where: range.contains).first(where: counts) { return number }
            }
            return nil
        }

        func changers(where isWanted: ([UInt8]) -> Bool) -> [UInt64] {
            held.filter { $0.claims.points.contains { $0.mode.changes && isWanted($0.key) } }.map(\.number).sorted()
        }
    }

    @Test(arguments: 0..<40)
    func theTableMatchesALinearScanOfAllClaims(seed: UInt64) {
        var random = SplitMix(seed: seed)
        func draw(_ bound: Int) -> Int { Int.random(in: 0..<bound, using: &random) }
        // Few keys cause contention; many keys make the table grow.
        let keyCount = seed % 2 == 0 ? 6 : 400
        // Keys differ within their first eight bytes, or only after them.
        let start = String(repeating: "k", count: [1, 6, 9][Int(seed % 3)])
        func key() -> [UInt8] { bytes("\(start)\(draw(keyCount))") }
        func draft() -> TransactionDraft {
            var draft = TransactionDraft(start: 1)
            for _ in 0..<draw(3) { draft.reads.append(key()) }
            for _ in 0..<draw(6) {
                draft.changes.append(.init(key: key(), draw(3) == 0 ? .put([]) : .add(.init(1))))
            }
            if draw(8) == 0 {
                let ends = [key(), key()].sorted { KeyOrder.compare($0, $1) < 0 }
                draft.ranges = [KeyRange(ends[0], ends[1])]
            }
            return draft
        }
        var latches = LatchTable()
        var model = Model()
        for number in 1...600 as ClosedRange<UInt64> {
            let claims = Claims(of: draft())
            let counts = { (other: UInt64) in other % 5 != seed % 5 }
            expectEqual(latches.conflict(with: claims, where: counts)?.0, model.conflict(with: claims, where: counts))
            let keys = [key(), key()]
            expectEqual(latches.holders(changing: keys), model.changers { keys.contains($0) })
            latches.acquire(claims, for: number)
            model.held.append((number, claims))
            // Occasionally all latches are released.
            let staying = draw(100) == 0 ? 0 : 40
            while model.held.count > staying {
                let ended = model.held.remove(at: draw(model.held.count)).number
                latches.release(ended)
                expect(!latches.holds(ended))
            }
        }
        expectEqual(latches.isEmpty, model.held.isEmpty)
    }
}
