// Most invalid histories can be detected without a search and explained in one sentence (after Gibbons and Korach,
// Testing Shared Memories, 1997). A value that only one step writes must be held continuously, from the first return of
// a step that wrote or saw it to the last call of one that saw it.
//
//     put 1   |----|                                      the register holds 1 …
//     get 1                            |-----|
//                  …………………………………………                     … all along this line, so that neither
//     put 2            |-----|                            a write within it can be ordered
//     get 3            |--------------------------|       nor anything that makes 3 be held at the same time
//
// A conflict found this way rules out every order. Finding none is inconclusive, and the search has to decide.

/// Steps that no order can reconcile, identified by their input indexes.
enum RegisterConflict: Equatable {
    /// `reader` saw a value before any write of it was called.
    case unwritten(reader: Int)

    /// The value held from `first` (nil: the start) to `last` is contradicted by `others`.
    case held(first: Int?, last: Int, others: [Int])

    /// Finds a conflict among `steps` without a search, or returns nil.
    init?(_ steps: [TimedStep<RegisterModel.Step>], model: RegisterModel) {
        var spans = (0..<model.valueCount).map { Span(value: $0) }
        spans[RegisterModel.nothing].markInitial()
        for (index, step) in steps.enumerated() { Self.add(index, step, to: &spans) }
        for (index, step) in steps.enumerated() {
            guard let returnNs = step.returnNs, let needed = Self.needed(by: step.step) else { continue }
            guard returnNs < spans[needed].earliestSourceNs else { continue }
            self = .unwritten(reader: index)
            return
        }
        let held = spans.filter(\.isHeld).sorted { ($0.firstNs, $0.value) < ($1.firstNs, $1.value) }
        guard let found = Self.overlap(held) ?? Self.intruder(held, steps, model) else { return nil }
        self = found
    }

    private static func add(_ index: Int, _ step: TimedStep<RegisterModel.Step>, to spans: inout [Span]) {
        switch step.step {
        case .read(let value): spans[value].addWitness(index, step)
        case .write(let value): spans[value].addSource(index, step)
        case .swap(let expected, let new):
            spans[expected].addWitness(index, step)
            spans[new].addSource(index, step)
        case .refuse: break
        }
    }

    /// Returns the value that the register must hold for a step to fit.
    private static func needed(by step: RegisterModel.Step) -> Int? {
        switch step {
        case .read(let value): value
        case .swap(let expected, _): expected
        case .write, .refuse: nil
        }
    }

    /// Finds two values that are held at the same time.
    private static func overlap(_ held: [Span]) -> RegisterConflict? {
        for (one, other) in zip(held, held.dropFirst()) where other.firstNs < one.lastNs {
            return .held(first: one.first, last: one.last, others: [other.first, other.last].compactMap { $0 })
        }
        return nil
    }

    /// Finds a step that ran entirely while one value was held and is incompatible with it. The spans must not overlap.
    private static func intruder(
        _ held: [Span],
        _ steps: [TimedStep<RegisterModel.Step>],
        _ model: RegisterModel
    ) -> RegisterConflict? {
        for (index, step) in steps.enumerated() {
            guard let returnNs = step.returnNs else { continue }
            let after = held.partitioningIndex { $0.firstNs >= step.callNs }
            guard after > 0 else { continue }
            let span = held[after - 1]
            guard returnNs < span.lastNs, model.apply(step.step, to: span.value) != span.value else { continue }
            return .held(first: span.first, last: span.last, others: [index])
        }
        return nil
    }
}

/// The interval during which one value must have been held.
private struct Span {
    let value: Int
    private(set) var earliestSourceNs = Int64.max
    private var sourceCount = 0

    /// The earliest return and its step. The step is nil for the initial value.
    private(set) var firstNs = Int64.max
    private(set) var first: Int?

    /// The latest call and its step.
    private(set) var lastNs = Int64.min
    private(set) var last = 0

    init(value: Int) { self.value = value }

    /// Whether the value was held continuously for a non-empty interval.
    var isHeld: Bool { sourceCount == 1 && firstNs < lastNs }

    /// Marks this as the register's initial value.
    mutating func markInitial() {
        sourceCount += 1
        earliestSourceNs = .min
        firstNs = .min
    }

    mutating func addSource(_ index: Int, _ step: TimedStep<RegisterModel.Step>) {
        sourceCount += 1
        earliestSourceNs = min(earliestSourceNs, step.callNs)
        addWitness(index, step)
    }

    /// Records a step that proves that the value was held. Steps that did not return prove nothing.
    mutating func addWitness(_ index: Int, _ step: TimedStep<RegisterModel.Step>) {
        guard let returnNs = step.returnNs else { return }
        if returnNs < firstNs {
            firstNs = returnNs
            first = index
        }
        if step.callNs > lastNs {
            lastNs = step.callNs
            last = index
        }
    }
}

extension Array {
    /// Returns the first index that satisfies the predicate, or `count`. The array must be partitioned by it.
    fileprivate func partitioningIndex(where isInSuffix: (Element) -> Bool) -> Int {
        var low = 0
        var high = count
        while low < high {
            let middle = (low + high) / 2
            if isInSuffix(self[middle]) { high = middle } else { low = middle + 1 }
        }
        return low
    }
}
