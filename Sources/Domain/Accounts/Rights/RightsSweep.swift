package import DomainCore
package import KVStore

/// The user or organization whose rights have ended or were restored.
package enum RightsHolder: Hashable, Sendable {
    /// A user who was blocked or unblocked.
    case user(UserID)
    /// An organization that was hidden or shown.
    case organization(OrganizationID)
    /// A user who has lost a role. Only handovers get it.
    case endedRole(EndedRole)

    fileprivate var role: EndedRole? { if case .endedRole(let role) = self { role } else { nil } }
}

/// Brings a capability's records in line with a holder's rights, one page for each commit.
///
/// The sweeps of two changes can overlap. A step is therefore not told what changed: it reads the present right in its
/// transaction. A restored right does not undo every step: hidden events are shown again, but withdrawn orders stay
/// withdrawn.
///
/// A *handover* is a sweep that follows the end of a manager's or an agent's role. Support cases return to their team,
/// and schedules and meetings pass to `successor(in:)`. A block hands over support cases at once, because their
/// requesters are waiting, and report schedules when one is next due. Restoring the role or lifting the block does not
/// undo a handover, and a webhook that was paused at the end of its author's role stays paused.
package struct RightsSweep: Sendable {
    /// Plans one page. The cursor is nil for the first page, and `next` is nil for the last. Returns nil if there is no
    /// work.
    package typealias Step =
        @Sendable (RightsHolder, _ cursor: [UInt8]?, JobRun) async throws -> (changes: JobChanges, next: [UInt8]?)?

    /// Stored in jobs, so it is unique and never changes.
    package let name: String
    let step: Step
    /// A handover passes on the unfinished work of an ended role, and runs only for that. Other sweeps run only for the
    /// other kinds of ``RightsHolder``.
    var isHandover = false

    package init(_ name: String, step: @escaping Step) {
        self.name = name
        self.step = step
    }

    /// Returns the handler that runs the sweeps of all capabilities, which must have been registered.
    package static func handler(_ registry: ServiceRegistry) -> JobHandler {
        let sweeps = registry.capabilities.flatMap { ($0 as? any RightsProvider.Type)?.rightsSweeps(registry) ?? [] }
        precondition(Set(sweeps.map(\.name)).count == sweeps.count, "sweeps have distinct names")
        return JobHandler.commit(RightsChanged.self) { job, run in
            guard let name = job.sweep else {
                let started = sweeps.filter { $0.isHandover == (job.holder.role != nil) }
                let first = zip(started, try await run.mint(max(1, started.count))).map {
                    RightsChanged(job.holder, sweep: $0.name, revision: $1)
                }
                return { txn in for page in first { try txn.schedule(page, at: job.home, due: run.now) } }
            }
            guard let sweep = sweeps.first(where: { $0.name == name }) else {
                throw RecordError("unknown sweep \(name)")
            }
            guard let page = try await sweep.step(job.holder, job.cursor, run) else { return { _ in } }
            guard let cursor = page.next else { return page.changes }
            let next = RightsChanged(job.holder, sweep: name, cursor: cursor, revision: try await run.mint(1)[0])
            return { txn in
                try await page.changes(txn)
                try txn.schedule(next, at: job.home, due: run.now)
            }
        }
    }
}

/// Starts the sweeps after a user was blocked, an organization hidden or a role ended, or runs one page of a sweep.
struct RightsChanged: Job {
    static let kind = JobKind(108, "rights-changed")
    let holder: RightsHolder
    /// The name of the sweep to continue, or nil for the job that starts all sweeps.
    let sweep: String?
    let cursor: [UInt8]?
    /// Stored only in the job's key.
    private(set) var revision: UInt64 = 0
    var unknownFields = UnknownFields()

    var subject: UInt64 {
        switch holder {
        case .user(let id): id.rawValue
        case .organization(let id): id.rawValue
        case .endedRole(let role): role.user.rawValue
        }
    }

    var home: Home { Home(of: UserID(subject)) }

    init(_ holder: RightsHolder, sweep: String? = nil, cursor: [UInt8]? = nil, revision: UInt64) {
        self.holder = holder
        self.sweep = sweep
        self.cursor = cursor
        self.revision = revision
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        let id = try reader.number(1)
        let isUser = try reader.flag(2)
        sweep = try reader.text(ifPresent: 3)
        cursor = try reader.bytes(ifPresent: 4)
        if try reader.flag(ifPresent: 5) == true {
            holder = .endedRole(EndedRole(user: UserID(id), organization: try reader.id(ifPresent: 6)))
        } else {
            holder = isUser ? .user(UserID(id)) : .organization(OrganizationID(id))
        }
    }

    func write(to writer: inout RecordWriter) {
        writer.number(1, subject)
        writer.flag(2, holder == .user(UserID(subject)))
        writer.text(3, sweep)
        writer.bytes(4, cursor)
        guard let role = holder.role else { return }
        writer.flag(5, true)
        writer.id(6, role.organization)
    }
}

extension Transaction {
    /// Starts the sweeps after the commit.
    package func sweepRights(of holder: RightsHolder, at now: Instant) async throws(TransactionError) {
        allowDiskReserve()
        let job = RightsChanged(holder, revision: try await startTimestamp().rawValue)
        try schedule(job, at: job.home, due: now)
    }
}
