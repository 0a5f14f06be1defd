/// A series as its users think of it: a list of dates, each with all of its own values. It has no rules,
/// exceptions or sequences.
struct SeriesModel {
    enum Answer: String, CaseIterable {
        case accepted, maybe, rejected
    }

    struct Date {
        /// The id of its part.
        var part: String
        var slot: WallTime
        var duration = 60
        var seriesLocation: String?
        var seriesAgenda: String?
        var ownStart: WallTime?
        var ownLocation: String?
        var ownAgenda: String?
        var minutes: String?
        var files: [(id: String, name: String)] = []
        var isCancelled = false
        /// The series was ended before it, and it remains only for its notes.
        var isDropped = false
        var isHeld = false
        /// The answers for its present time, by guest.
        var answers: [String: Answer] = [:]
        /// The guests who have answered for this date alone.
        var answeredAlone: Set<String> = []
        /// The guests who were invited after it was held.
        var latecomers: Set<String> = []

        var start: WallTime { ownStart ?? slot }
        var location: String? { ownLocation ?? seriesLocation }
        var agenda: String? { ownAgenda ?? seriesAgenda }
        var isCancelledOrMoved: Bool { isCancelled || ownStart != nil }
        /// The texts and files that no change of the series may lose.
        var notes: [String] { [ownAgenda, minutes].compactMap(\.self) + files.map(\.name) }
    }

    /// The dates between two splits, which have the same guests and one entry in a calendar.
    struct Part {
        var guests: Set<String> = []
        /// The guests whose calendars have it. Nobody is mailed about their removal from a part that is over.
        var calendars: Set<String> = []
        /// The guests who have answered for all of its dates.
        var answered: Set<String> = []
        var isCancelled = false
    }

    /// By slot.
    var dates: [Date]
    private(set) var parts: [String: Part]

    init(id: String, slots: [WallTime]) {
        dates = slots.map { Date(part: id, slot: $0) }
        parts = [id: Part()]
    }

    // MARK: Reading

    func isInvited(_ guest: String, to part: String) -> Bool { parts[part]?.guests.contains(guest) == true }

    func indices(of part: String) -> [Int] { dates.indices.filter { dates[$0].part == part } }

    /// Returns whether a part is neither cancelled nor over. Cancelled dates count only if it has no others.
    func isOpen(_ part: String) -> Bool {
        let own = dates.filter { $0.part == part }
        return parts[part]?.isCancelled == false && (own.last { !$0.isCancelled } ?? own.last)?.isHeld == false
    }

    /// The dates that can still be changed, including those that were cancelled alone.
    var coming: [Int] { dates.indices.filter { !dates[$0].isHeld && !dates[$0].isDropped && isOpen(dates[$0].part) } }

    func openParts(from index: Int = 0) -> [String] { Set(dates[index...].map(\.part)).filter(isOpen).sorted() }

    // MARK: Dates

    mutating func advance(to now: WallTime) {
        for index in dates.indices where dates[index].start < now { dates[index].isHeld = true }
    }

    mutating func split(at index: Int, into id: String) {
        let old = dates[index].part
        parts[id] = parts[old]
        for later in indices(of: old) where later >= index { dates[later].part = id }
    }

    /// Ends the series before a date. The later dates of its part remain only if they have notes.
    mutating func end(before index: Int) {
        let part = dates[index].part
        let isFirst = indices(of: part).first == index
        cancel(openParts(from: index).filter { isFirst || $0 != part })
        if isFirst { return }
        for later in indices(of: part) where later >= index {
            dates[later].isCancelled = true
            dates[later].isDropped = true
        }
        dates.removeAll { $0.isDropped && $0.notes.isEmpty }
    }

    mutating func cancel(_ ids: [String]) {
        for id in ids {
            parts[id]?.isCancelled = true
            parts[id]?.calendars = []
            for index in indices(of: id) where !dates[index].isHeld { dates[index].isCancelled = true }
        }
    }

    // MARK: Guests

    mutating func invite(_ guest: String, to ids: [String]) {
        for id in ids where !isInvited(guest, to: id) {
            parts[id]?.guests.insert(guest)
            parts[id]?.calendars.insert(guest)
            for index in indices(of: id) where dates[index].isHeld { dates[index].latecomers.insert(guest) }
        }
    }

    mutating func remove(_ guest: String, from ids: [String]) {
        for id in ids {
            parts[id]?.guests.remove(guest)
            parts[id]?.answered.remove(guest)
            if isOpen(id) { parts[id]?.calendars.remove(guest) }
            for index in indices(of: id) {
                dates[index].answers[guest] = nil
                dates[index].answeredAlone.remove(guest)
            }
        }
    }

    mutating func answer(_ answer: Answer, by guest: String, on index: Int) {
        dates[index].answers[guest] = answer
        dates[index].answeredAlone.insert(guest)
    }

    /// An answer for all dates replaces no valid answer for one date, and none with which a date was held.
    mutating func answer(_ answer: Answer, by guest: String, forAllOf ids: [String]) {
        for id in ids where isInvited(guest, to: id) {
            let isFirst = parts[id]?.answered.insert(guest).inserted == true
            for index in indices(of: id) {
                let date = dates[index]
                if date.answeredAlone.contains(guest), date.isHeld || date.answers[guest] != nil { continue }
                if date.isHeld, !isFirst, !date.latecomers.contains(guest) { continue }
                dates[index].answers[guest] = answer
                dates[index].answeredAlone.remove(guest)
            }
        }
    }
}
