import TestAssertions
import Testing

@testable import Raft

/// The terms of a log without its entries, against a list of all of them.
@Suite struct TermHistoryTests {
    /// The uncompressed form of `TermHistory`: one term per index, starting with the base.
    private struct Model {
        var base: UInt64 = 0
        var terms: [UInt64] = [0]

        var last: UInt64 { base + UInt64(terms.count) - 1 }

        func lastPosition(ofTermAtMost term: UInt64, upTo index: UInt64) -> LogPosition {
            var index = min(index, last)
            if index < base { index = base }
            while index > base, terms[Int(index - base)] > term { index -= 1 }
            return at(terms[Int(index - base)], index)
        }
    }

    @Test(arguments: UInt64(1)...50)
    func appendingTruncatingAndCompactingAgreeWithAPlainList(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        var history = TermHistory()
        var model = Model()
        for _ in 0..<300 {
            switch random.number(below: 6) {
            case 0...2:
                let term = (model.terms.last ?? 0) + UInt64(random.number(below: 2)) + (model.last == 0 ? 1 : 0)
                let count = random.number(below: 4)
                history.append(term: Term(term), count: count)
                model.terms += Array(repeating: term, count: count)
            case 3 where model.last > model.base:
                let index = model.base + 1 + UInt64(random.number(below: Int(model.last - model.base)))
                history.truncate(from: LogIndex(index))
                model.terms.removeLast(Int(model.last - index) + 1)
            case 4:
                let index = model.base + UInt64(random.number(below: Int(model.last - model.base) + 1))
                history.compact(through: LogIndex(index))
                model.terms.removeFirst(Int(index - model.base))
                model.base = index
            default:
                break
            }
            expectEqual(history.lastIndex, LogIndex(model.last))
            expectEqual(history.base, at(model.terms[0], model.base))
            for (offset, term) in model.terms.enumerated() {
                expectEqual(history.term(at: LogIndex(model.base + UInt64(offset))), Term(term))
            }
            expectNil(history.term(at: LogIndex(model.last + 1)))
            if model.base > 0 { expectNil(history.term(at: LogIndex(model.base - 1))) }
            let term = UInt64(random.number(below: 12))
            let index = UInt64(random.number(below: Int(model.last) + 3))
            let found = history.lastPosition(ofTermAtMost: Term(term), upTo: LogIndex(index))
            expectEqual(found, model.lastPosition(ofTermAtMost: term, upTo: index))
            expectAll(zip(history.runs, history.runs.dropFirst())) { $0.term < $1.term && $0.first < $1.first }
        }
    }
}
