// Searches for an order of steps that a sequential model allows and that respects real time: a step that returned
// before another was called comes first. This is Wing and Gong's search with Lowe's memoization: the same set of steps
// with the same resulting state is not explored twice, whatever their order.
//
// Steps that returned are *required*. The others are *optional*: they may take effect any time after their call, or
// never. The search is pruned by these rules, none of which can hide a valid order:
//
// 1. A required read-only step that fits is taken immediately, without alternatives. In any valid order from here, it
//    can be moved to the front: nothing has to precede it, and it does not affect the others.
// 2. Among equal steps, only the one that returns first is tried; optional ones come last, in call order. If a valid
//    order has another of them here and this one later, the two can be swapped: this one is allowed here, and anything
//    that must follow the other was called after this one returned, so it already comes later.
// 3. An optional step is not taken if it changes nothing, is never last, and is not followed by a step that would fit
//    without it and leave the same state. The order without the optional step is equally valid.
// 4. A branch is abandoned when it leaves a state that the model reports as missed.
//
// Rule 1 applies at every point, so it does not conflict with rule 3: any read that fitted before the optional step was
// taken before it. Only configurations that follow a required step are memoized, because in the others rule 3 restricts
// the next step, and a memoized failure must be unrestricted.

/// Resource limits of a search.
public struct SearchLimits: Sendable {
    /// The maximum number of steps to try.
    public var steps: Int

    /// The maximum number of memoized configurations, a few hundred bytes each.
    public var configurations: Int

    public init(steps: Int = 20_000_000, configurations: Int = 2_000_000) {
        self.steps = steps
        self.configurations = configurations
    }
}

/// The result of a search. Steps are identified by their input indexes.
enum SearchOutcome {
    /// A valid order, without unneeded optional steps.
    case found(order: [Int])

    /// No order exists. `order` is a longest valid prefix, after which none of `candidates` fits.
    case impossible(order: [Int], candidates: [Int])

    /// A limit was reached after ordering at most `longest` required steps.
    case undecided(longest: Int)
}

/// A search for a linearization of one object's history.
struct LinearizabilitySearch<Model: SequentialModel> {
    /// A set of taken steps and the resulting state, which together determine all possible continuations.
    private struct Configuration: Hashable {
        let state: Model.State
        let words: [UInt64]
    }

    /// A level of the search stack: the current state and the choices still to try.
    private struct Frame {
        let state: Model.State

        /// The state before the last step, if that was an optional one.
        let stateWithoutLast: Model.State?

        /// The length of the trail before the steps that led to this frame.
        let trailMark: Int

        let choicesStart: Int
        var nextChoice: Int
        let choicesEnd: Int
    }

    private enum Entry {
        case complete
        case open
        case deadEnd
        case exhausted
    }

    private var model: Model
    private let limits: SearchLimits
    private let steps: [Model.Step]

    /// The input index of each step. Internally, required steps come first, and each group is in call order.
    private let inputIndexes: [Int]
    private let requiredCount: Int

    /// Equal steps have equal kinds.
    private let kinds: [Int]
    private var choiceOfKind: [Int]

    /// For each optional step, the number of required steps' events before its call.
    private let eventsBeforeOptional: [Int]

    /// For each event of a required step, the number of required steps called before it.
    private let callsBefore: [Int32]

    private var pending: PendingCalls
    private var taken: [UInt64]
    private let firstOptionalWord: Int
    private var missing: Int
    private var fewestMissing: Int
    private var trail: [Int] = []
    private var frames: [Frame] = []
    private var choices: [Int] = []
    private var seen: Set<Configuration> = []
    private var tried = 0

    init(model: Model, steps timed: [TimedStep<Model.Step>], limits: SearchLimits) {
        self.limits = limits
        let required = timed.indices.filter { timed[$0].returnNs != nil }
        let optional = timed.indices.filter { timed[$0].returnNs == nil && !model.isReadOnly(timed[$0].step) }
        let byCall = { (a: Int, b: Int) in (timed[a].callNs, a) < (timed[b].callNs, b) }
        inputIndexes = required.sorted(by: byCall) + optional.sorted(by: byCall)
        requiredCount = required.count
        steps = inputIndexes.map { timed[$0].step }

        var model = model
        var kindOfStep: [Model.Step: Int] = [:]
        kinds = steps.map { step in
            let kind = kindOfStep[step] ?? kindOfStep.count
            kindOfStep[step] = kind
            return kind
        }
        choiceOfKind = Array(repeating: -1, count: kindOfStep.count)
        for (index, step) in steps.enumerated() { model.expect(step, isRequired: index < required.count) }
        self.model = model

        let timeline = Timeline(inputIndexes[..<required.count].map { timed[$0] })
        pending = PendingCalls(stepCount: required.count, events: timeline.events)
        callsBefore = timeline.callsBefore
        eventsBeforeOptional = inputIndexes[required.count...].map { timeline.count(before: timed[$0].callNs) }
        firstOptionalWord = (required.count + 63) / 64
        taken = Array(repeating: 0, count: firstOptionalWord + (optional.count + 63) / 64)
        missing = required.count
        fewestMissing = required.count
    }

    mutating func run() -> SearchOutcome {
        switch search(until: 0) {
        case .complete: return .found(order: trail.map { inputIndexes[$0] })
        case .exhausted: return .undecided(longest: requiredCount - fewestMissing)
        case .open, .deadEnd: break
        }
        // The longest prefix is not saved during the search, because it would be copied too often. Repeating the search
        // finds it again and takes no longer.
        let longest = fewestMissing
        restart()
        _ = search(until: longest)
        return .impossible(order: trail.map { inputIndexes[$0] }, candidates: candidates().map { inputIndexes[$0] })
    }

    private mutating func restart() {
        seen.removeAll()
        frames.removeAll()
        choices.removeAll()
        tried = 0
    }

    /// Searches until only `goal` required steps are missing. If that is impossible, all steps are put back.
    private mutating func search(until goal: Int) -> Entry {
        let entry = enter(model.initialState, stateWithoutLast: nil, trailMark: 0, goal: goal)
        if entry == .deadEnd { putBack(to: 0) }
        guard entry == .open else { return entry }
        while let frame = frames.last {
            guard frame.nextChoice < frame.choicesEnd else {
                frames.removeLast()
                choices.removeLast(choices.count - frame.choicesStart)
                putBack(to: frame.trailMark)
                continue
            }
            frames[frames.count - 1].nextChoice += 1
            tried += 1
            guard tried <= limits.steps else { return .exhausted }
            switch tryStep(choices[frame.nextChoice], from: frame.state, goal: goal) {
            case .complete: return .complete
            case .exhausted: return .exhausted
            case .open, .deadEnd: break
            }
        }
        return .deadEnd
    }

    private mutating func tryStep(_ step: Int, from state: Model.State, goal: Int) -> Entry {
        guard let next = model.apply(steps[step], to: state) else { return .deadEnd }
        let mark = trail.count
        take(step)
        guard next == state || !model.isMissed(state) else {
            putBack(to: mark)
            return .deadEnd
        }
        let stateWithoutLast = step < requiredCount ? nil : state
        let entry = enter(next, stateWithoutLast: stateWithoutLast, trailMark: mark, goal: goal)
        if entry == .deadEnd { putBack(to: mark) }
        return entry
    }

    /// Pushes a frame with the choices in `state`, unless there are none or the configuration was already explored.
    private mutating func enter(
        _ state: Model.State,
        stateWithoutLast: Model.State?,
        trailMark: Int,
        goal: Int
    ) -> Entry {
        let hasRead = takeReadOnlySteps(fitting: state)
        fewestMissing = min(fewestMissing, missing)
        if missing <= goal { return .complete }
        let restriction = hasRead ? nil : stateWithoutLast
        if restriction == nil {
            guard seen.insert(configuration(state)).inserted else { return .deadEnd }
            guard seen.count <= limits.configurations else { return .exhausted }
        }
        let start = choices.count
        appendChoices(in: state, without: restriction)
        if choices.count == start { return .deadEnd }
        frames.append(
            Frame(
                state: state,
                stateWithoutLast: restriction,
                trailMark: trailMark,
                choicesStart: start,
                nextChoice: start,
                choicesEnd: choices.count
            )
        )
        return .open
    }
}

extension LinearizabilitySearch {
    /// Takes all read-only steps that fit, and returns whether there were any.
    private mutating func takeReadOnlySteps(fitting state: Model.State) -> Bool {
        let mark = trail.count
        var event = pending.first
        while let step = pending.stepCalled(at: event) {
            let before = pending.event(before: event)
            if model.isReadOnly(steps[step]), model.apply(steps[step], to: state) != nil {
                take(step)
                event = pending.event(after: before)
            } else {
                event = pending.event(after: event)
            }
        }
        return trail.count > mark
    }

    /// Collects the mutating steps that fit `state`: required ones in return order, then optional ones.
    private mutating func appendChoices(in state: Model.State, without stateWithoutLast: Model.State?) {
        let start = choices.count
        var event = pending.first
        while let step = pending.stepCalled(at: event) {
            event = pending.event(after: event)
            guard !model.isReadOnly(steps[step]), canFollow(step, state, stateWithoutLast) else { continue }
            let slot = choiceOfKind[kinds[step]]
            if slot < 0 {
                choiceOfKind[kinds[step]] = choices.count
                choices.append(step)
            } else if pending.returnEvent(of: step) < pending.returnEvent(of: choices[slot]) {
                choices[slot] = step
            }
        }
        choices[start...].sort { pending.returnEvent(of: $0) < pending.returnEvent(of: $1) }
        for (offset, eventsBefore) in eventsBeforeOptional.enumerated() {
            // Events are numbered from 1, so a call after `eventsBefore` events precedes event `eventsBefore + 1`.
            guard event == 0 || eventsBefore < event else { break }
            let step = requiredCount + offset
            guard choiceOfKind[kinds[step]] < 0, !isTaken(step) else { continue }
            guard let next = model.apply(steps[step], to: state), next != state else { continue }
            guard canFollow(step, state, stateWithoutLast) else { continue }
            choiceOfKind[kinds[step]] = choices.count
            choices.append(step)
        }
        for choice in choices[start...] { choiceOfKind[kinds[choice]] = -1 }
    }

    /// Returns whether `step` fits and would have a different result without the preceding optional step.
    private func canFollow(_ step: Int, _ state: Model.State, _ stateWithoutLast: Model.State?) -> Bool {
        guard let next = model.apply(steps[step], to: state) else { return false }
        guard let stateWithoutLast else { return true }
        return model.apply(steps[step], to: stateWithoutLast) != next
    }

    /// Returns all steps that real time allows next.
    private func candidates() -> [Int] {
        var found: [Int] = []
        var event = pending.first
        while let step = pending.stepCalled(at: event) {
            found.append(step)
            event = pending.event(after: event)
        }
        let optional = eventsBeforeOptional.indices.filter { event == 0 || eventsBeforeOptional[$0] < event }
        return found + optional.map { requiredCount + $0 }.filter { !isTaken($0) }
    }

    private mutating func take(_ step: Int) {
        trail.append(step)
        toggle(step)
        model.take(steps[step], isRequired: step < requiredCount)
        guard step < requiredCount else { return }
        pending.remove(step)
        missing -= 1
    }

    private mutating func putBack(to mark: Int) {
        while trail.count > mark {
            let step = trail.removeLast()
            toggle(step)
            model.putBack(steps[step], isRequired: step < requiredCount)
            guard step < requiredCount else { continue }
            pending.restore(step)
            missing += 1
        }
    }

    private func bit(_ step: Int) -> (word: Int, mask: UInt64) {
        guard step >= requiredCount else { return (step / 64, 1 << UInt64(step % 64)) }
        let offset = step - requiredCount
        return (firstOptionalWord + offset / 64, 1 << UInt64(offset % 64))
    }

    private func isTaken(_ step: Int) -> Bool {
        let bit = bit(step)
        return taken[bit.word] & bit.mask != 0
    }

    private mutating func toggle(_ step: Int) {
        let bit = bit(step)
        taken[bit.word] ^= bit.mask
    }

    /// Returns the memoization key. It omits the required steps before the first missing one, which are all taken, and
    /// those called after the first pending return, which cannot be.
    private func configuration(_ state: Model.State) -> Configuration {
        var event = pending.first
        guard let firstMissing = pending.stepCalled(at: event) else {
            preconditionFailure("a search goes on only while required steps are missing")
        }
        while pending.stepCalled(at: event) != nil { event = pending.event(after: event) }
        let firstWord = firstMissing / 64
        let endWord = max(firstWord, (Int(callsBefore[event]) + 63) / 64)
        return Configuration(
            state: state,
            words: [UInt64(firstWord)] + taken[firstWord..<endWord] + taken[firstOptionalWord...]
        )
    }
}

/// Calls and returns in time order. At equal times calls come first, so that touching operations are concurrent.
private struct Timeline {
    /// The step of each event.
    private(set) var events: [Int32] = []

    /// For each event, numbered from 1, the number of calls before it.
    private(set) var callsBefore: [Int32] = [0]

    private var times: [Int64] = []
    private var isReturn: [Bool] = []

    init<Step>(_ steps: [TimedStep<Step>]) {
        var points: [(ns: Int64, kind: Int, step: Int)] = []
        for (index, step) in steps.enumerated() {
            guard let returnNs = step.returnNs else { preconditionFailure("a required step has a return time") }
            points.append((step.callNs, 0, index))
            points.append((returnNs, 1, index))
        }
        points.sort { $0 < $1 }
        var calls: Int32 = 0
        for point in points {
            events.append(Int32(point.step))
            callsBefore.append(calls)
            times.append(point.ns)
            isReturn.append(point.kind == 1)
            if point.kind == 0 { calls += 1 }
        }
    }

    /// Returns the number of events before a call at `callNs`.
    func count(before callNs: Int64) -> Int {
        var low = 0
        var high = events.count
        while low < high {
            let middle = (low + high) / 2
            let isBefore = times[middle] < callNs || times[middle] == callNs && !isReturn[middle]
            if isBefore { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
