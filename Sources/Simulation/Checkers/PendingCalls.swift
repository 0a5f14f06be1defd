/// The calls and returns of required steps that are not yet ordered, as a linked list in time order.
///
///     ⟂ → call 0 → call 1 → return 1 → call 2 → return 0 → return 2 → ⟂
///
/// Any step called before the first return may be ordered next, because no remaining step has to precede it. Ordering a
/// step unlinks both of its events. Steps are restored in reverse order, using the links that their events still hold
/// (Lowe, Testing for Linearizability, 2017).
struct PendingCalls {
    /// Events are numbered from 1 in time order; 0 is the sentinel at both ends.
    private var following: [Int32]
    private var preceding: [Int32]
    private let stepOfEvent: [Int32]
    private let callOfStep: [Int32]
    private let returnOfStep: [Int32]

    /// `events` holds the step of each event in time order. A step's first occurrence is its call, the second its
    /// return.
    init(stepCount: Int, events: [Int32]) {
        following = (0...events.count).map { $0 == events.count ? 0 : Int32($0 + 1) }
        preceding = (0...events.count).map { $0 == 0 ? Int32(events.count) : Int32($0 - 1) }
        stepOfEvent = [-1] + events
        var calls = [Int32](repeating: 0, count: stepCount)
        var returns = calls
        for (index, step) in events.enumerated() {
            if calls[Int(step)] == 0 {
                calls[Int(step)] = Int32(index + 1)
            } else {
                returns[Int(step)] = Int32(index + 1)
            }
        }
        callOfStep = calls
        returnOfStep = returns
    }

    /// The first event, 0 if there is none.
    var first: Int { Int(following[0]) }

    /// Returns the next event, or 0 after the last.
    func event(after event: Int) -> Int { Int(following[event]) }

    /// Returns the previous event, or 0 before the first.
    func event(before event: Int) -> Int { Int(preceding[event]) }

    /// Returns the step whose call is `event`, or nil for a return or the sentinel.
    func stepCalled(at event: Int) -> Int? {
        let step = Int(stepOfEvent[event])
        return step >= 0 && Int(callOfStep[step]) == event ? step : nil
    }

    func returnEvent(of step: Int) -> Int { Int(returnOfStep[step]) }

    mutating func remove(_ step: Int) {
        unlink(callOfStep[step])
        unlink(returnOfStep[step])
    }

    /// Restores a step. Steps must be restored in reverse order of removal.
    mutating func restore(_ step: Int) {
        relink(returnOfStep[step])
        relink(callOfStep[step])
    }

    private mutating func unlink(_ event: Int32) {
        let before = preceding[Int(event)]
        let after = following[Int(event)]
        following[Int(before)] = after
        preceding[Int(after)] = before
    }

    private mutating func relink(_ event: Int32) {
        following[Int(preceding[Int(event)])] = event
        preceding[Int(following[Int(event)])] = event
    }
}
