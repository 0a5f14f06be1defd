import DequeModule
import HeapModule

/// A priority queue of alarms, earliest first.
///
/// Most alarms have the same delay and so fire in insertion order. Those bypass the heap.
struct AlarmQueue<Alarm: Comparable> {
    /// Sorted in ascending order.
    private var regular = Deque<Alarm>()
    private var others = Heap<Alarm>()

    /// The earliest alarm.
    var min: Alarm? {
        guard let regular = regular.first else { return others.min }
        guard let other = others.min, other < regular else { return regular }
        return other
    }

    mutating func insert(_ alarm: Alarm) {
        if let last = regular.last, alarm < last { others.insert(alarm) } else { regular.append(alarm) }
    }

    /// Removes the earliest alarm. The queue must not be empty.
    mutating func removeMin() {
        if let other = others.min, regular.first.map({ other < $0 }) ?? true {
            others.removeMin()
        } else {
            regular.removeFirst()
        }
    }
}
