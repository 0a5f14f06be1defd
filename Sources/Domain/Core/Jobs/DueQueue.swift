/// An in-memory window of the next jobs of a home, ordered by due time.
///
///     in memory: at most ``capacity`` jobs  │ only in the store: everything after the horizon
///     ──────────────────────────────────────┤horizon ─────────────────────────────▶ due
///
/// Memory use is bounded regardless of the number of timers.
struct DueQueue {
    /// The number of jobs loaded per read.
    static let page = 200
    /// The maximum number of jobs in memory.
    static let capacity = 400

    /// Sorted by due time.
    private var entries: [Entry] = []
    /// The position up to which all jobs are in memory, or nil if all jobs are. Initially nothing is loaded.
    private(set) var horizon: JobPosition? = .first
    /// Deferred jobs that were evicted: the position before the first one, and the time to reload them.
    private var deferred: (behind: JobPosition, until: Instant)?

    private struct Entry {
        let job: StoredJob
        /// The earliest time at which this node tries the job, regardless of its stored due time.
        var notBefore: Instant
    }

    var count: Int { entries.count }

    /// Returns the position after which the store must be read so that no due job is missed, or nil if no read is
    /// needed.
    func unread(at now: Instant) -> JobPosition? {
        // Jobs after a future horizon are loaded when it becomes due, so a million timers cost one page per home.
        guard let horizon, horizon.due <= now else { return nil }
        let hasWork = entries.contains { $0.notBefore <= now }
        return hasWork || entries.count + Self.page > Self.capacity ? nil : horizon
    }

    /// Adds the jobs that were read after `start`.
    ///
    /// - Parameter end: The last position read, or nil if the read reached the end.
    mutating func load(_ found: [StoredJob], behind start: JobPosition, through end: JobPosition?) {
        guard let known = horizon, start <= known else { return }
        if let end, end <= known { return }
        horizon = end
        for job in found where known < job.position { add(job) }
    }

    /// Inserts a job, or replaces it with a newer version.
    mutating func add(_ job: StoredJob) {
        if let horizon, horizon < job.position { return }
        let place = place(of: job.position)
        if place < entries.count, entries[place].job.position == job.position {
            guard entries[place].job.version < job.version else { return }
            entries[place] = Entry(job: job, notBefore: job.due)
        } else {
            entries.insert(Entry(job: job, notBefore: job.due), at: place)
        }
        guard entries.count > Self.capacity else { return }
        entries.removeLast()
        horizon = entries.last?.job.position
    }

    mutating func remove(_ place: JobPosition) {
        if let found = find(place) { entries.remove(at: found) }
    }

    /// Returns whether this version of a job is still in the queue.
    func has(_ job: StoredJob) -> Bool { find(job.position).map { entries[$0].job.version == job.version } ?? false }

    /// Returns the due jobs in order of due time.
    func due(at now: Instant, limit: Int, where isIncluded: (StoredJob) -> Bool = { _ in true }) -> [StoredJob] {
        var found: [StoredJob] = []
        for entry in entries {
            guard found.count < limit, entry.job.due <= now else { break }
            if entry.notBefore <= now, isIncluded(entry.job) { found.append(entry.job) }
        }
        return found
    }

    /// Returns the due time of the oldest due job, or nil if none is due.
    func firstDue(at now: Instant) -> Instant? { entries.first.flatMap { $0.job.due <= now ? $0.job.due : nil } }

    /// Returns the next future time at which there is work, or nil if none is known.
    func next(after now: Instant) -> Instant? {
        var next = deferred?.until
        if let horizon, horizon.due > now { next = min(next ?? horizon.due, horizon.due) }
        for entry in entries where entry.notBefore > now {
            next = min(next ?? entry.notBefore, entry.notBefore)
            if entry.job.due > now { break }
        }
        return next
    }

    /// Delays the next local attempt of a job that could not run.
    mutating func end(_ job: StoredJob, retryAt time: Instant) {
        guard let found = find(job.position) else { return }
        entries[found].notBefore = time
    }

    /// Defers a job by evicting it and reloading it later, so that deferred jobs cannot crowd out the jobs after them.
    mutating func postpone(_ job: StoredJob, until time: Instant) {
        remove(job.position)
        let before = JobPosition(startOf: job.due)
        deferred = (min(deferred?.behind ?? before, before), min(deferred?.until ?? time, time))
    }

    /// Lowers the horizon, so that deferred jobs whose time has come are reloaded.
    mutating func resume(at now: Instant) {
        guard let (behind, time) = deferred, time <= now else { return }
        deferred = nil
        if let horizon, horizon <= behind { return }
        horizon = behind
        entries.removeAll { behind < $0.job.position }
    }

    private func find(_ wanted: JobPosition) -> Int? {
        let place = place(of: wanted)
        return place < entries.count && entries[place].job.position == wanted ? place : nil
    }

    /// Returns the index of a job, or the index at which it would be inserted.
    private func place(of wanted: JobPosition) -> Int {
        var low = 0
        var high = entries.count
        while low < high {
            let middle = (low + high) / 2
            if entries[middle].job.position < wanted { low = middle + 1 } else { high = middle }
        }
        return low
    }
}

extension JobPosition {
    /// The position before all jobs.
    static let first = JobPosition(startOf: Instant(milliseconds: 0))

    /// Creates the position before all jobs that are due at an instant. No job kind has the number 0.
    init(startOf due: Instant) { self.init(due: due, place: JobIdentity(kind: 0, subject: 0, revision: 0)) }
}
