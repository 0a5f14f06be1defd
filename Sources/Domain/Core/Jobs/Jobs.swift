import KVStore

/// The operator interface to waiting and dead jobs. It sees only the first job of each serial queue.
public struct Jobs: Sendable {
    private let services: Services
    private let handlers: JobHandlers
    private let effects: Effects?

    /// - Parameters:
    ///   - handlers: The handlers of this version. Jobs of other kinds are listed by kind number.
    ///   - effects: The switch for outbound calls, or nil if calls are never held.
    public init(_ services: Services, _ handlers: JobHandlers, effects: Effects? = nil) {
        self.services = services
        self.handlers = handlers
        self.effects = effects
    }

    /// The last error of a job that was given up because its node died during every attempt. The job may be the cause,
    /// or it may have been running by chance when nodes were killed.
    public static let endedNodes = "Its node has ended each time before there was a result: it may be what ends nodes."

    public enum Status: String, Hashable, Sendable, CaseIterable {
        /// The job is due now or later.
        case waiting
        /// The job was given up.
        case dead
    }

    /// A job in a listing.
    public struct Item: Hashable, Sendable {
        public let id: JobID
        /// The name of the job's kind, or its number if the kind is unknown.
        public let kind: String
        /// The id of the entity the job concerns.
        public let subject: UInt64
        public let status: Status
        /// The due time, or nil for a dead job.
        public let due: Instant?
        /// The number of attempts started.
        public let tries: Int
        /// The error of the last attempt.
        public let lastError: String?
        /// Whether the job waits for an operator to release outbound calls.
        public var isHeld = false
    }

    /// Returns the kind with the given name, if any.
    public func kind(named name: String) -> JobKind? { handlers.kinds.first { $0.name == name } }

    /// Lists jobs by home and, for waiting jobs, by due time within each home.
    ///
    /// - Parameter kind: Restricts the list to one kind. A page may then be short or empty and still have a next page.
    public func list(_ status: Status, kind: JobKind? = nil, _ page: PageRequest) async throws -> Page<Item> {
        let snapshot = try await services.database.snapshot()
        let isHeld = status == .waiting ? try await effects?.setting().record.mode == .hold : false
        var homes = try await snapshot.homesInUse()[...]
        var after: [UInt8]?
        if let place = page.after {
            homes = homes.drop { !place.starts(with: Self.cursor(of: $0)) }
            let rest = place.dropFirst(homes.first.map(Self.cursor)?.count ?? 0)
            after = rest.isEmpty ? nil : Array(rest)
        }
        var items: [Item] = []
        var places: [[UInt8]] = []
        var scanned = 0
        while let here = homes.first {
            let range = status == .waiting ? JobKeys.jobs(at: here) : JobKeys.dead(at: here)
            let request = PageRequest(limit: page.limit - items.count, after: after)
            let found = try await snapshot.entries(under: range, request)
            for (entry, place) in zip(found.items, found.places) {
                var item = try item(entry, here, status)
                item.isHeld = isHeld && handlers.isCall(item.id.place.kind)
                if kind == nil || item.id.place.kind == kind?.rawValue {
                    items.append(item)
                    places.append(Self.cursor(of: here) + place)
                }
            }
            scanned += found.items.count
            after = found.next
            if after == nil { homes.removeFirst() }
            let next = homes.first.map { Self.cursor(of: $0) + (after ?? []) }
            if items.count == page.limit || scanned >= Self.maxScannedJobs {
                return Page(items: items, places: places, next: next)
            }
        }
        return Page(items: items, places: places, next: nil)
    }

    private static let maxScannedJobs = 10_000

    private static func cursor(of home: Home) -> [UInt8] {
        home.slice.map { [UInt8(Home.count) + home.number, $0] } ?? [home.number]
    }

    /// Makes a waiting or dead job due now. A dead job's attempt count is reset.
    ///
    /// - Throws: ``DomainError`` `not-found`, also if the job has completed in the meantime, or ``TransactionError``.
    public func replay(_ id: JobID) async throws {
        try await change(id) { record, txn in
            var record = record
            if id.due == nil {
                record.tries = 0
                record.lostClaims = 0
                record.firstTry = nil
                // Its queue has already advanced past it.
                record.line = nil
            }
            // A call in flight may still take effect.
            record.mayHaveHappened = record.mayHaveHappened || record.isClaimed
            record.isClaimed = false
            try txn.insert(record, at: id.place.key(due: services.now, at: id.home))
        }
    }

    /// Deletes a job. A call that is already in flight may still take effect, and its result is not recorded.
    ///
    /// - Throws: ``DomainError`` `not-found`, also if the job has completed in the meantime, or ``TransactionError``.
    public func drop(_ id: JobID) async throws {
        try await change(id) { record, txn in
            if id.due != nil, let line = record.line {
                try await txn.advance(line: line, at: id.home, due: services.now)
            }
        }
    }

    private func change(_ id: JobID, _ body: (JobRecord, Transaction) async throws -> Void) async throws {
        _ = try await services.database.transact { txn in
            guard let found = try await txn.record(JobRecord.self, at: id.key)?.record else {
                throw DomainError.notFound
            }
            txn.delete(id.key)
            try await body(found, txn)
        }
    }

    private func item(_ entry: EntryPage.Entry, _ home: Home, _ status: Status) throws(TransactionError) -> Item {
        let record = try Stored<JobRecord>(entry.entry, at: entry.key).record
        let id: JobID
        switch status {
        case .waiting:
            let found = try JobPosition(entry.key)
            id = JobID(home: home, place: found.place, due: found.due)
        case .dead:
            do throws(RecordError) {
                var reader = try KeyReader(entry.key)
                id = JobID(home: home, place: try JobIdentity(&reader), due: nil)
            } catch {
                throw .unreadable("a key of a dead job: \(error)")
            }
        }
        return Item(
            id: id,
            kind: handlers.kinds.first { $0.rawValue == id.place.kind }?.name ?? String(id.place.kind),
            subject: id.place.subject,
            status: status,
            due: id.due,
            tries: Int(clamping: record.tries),
            lastError: record.lastError
        )
    }
}

/// Identifies and locates a job: `17-3-7043512345-0` for a dead job, followed by the due time for a waiting one. The id
/// therefore changes when a job is rescheduled.
public struct JobID: Hashable, Sendable, LosslessStringConvertible {
    package let home: Home
    package let place: JobIdentity
    package let due: Instant?

    package var key: DomainKey { due.map { place.key(due: $0, at: home) } ?? place.deadKey(at: home) }

    init(home: Home, place: JobIdentity, due: Instant?) {
        self.home = home
        self.place = place
        self.due = due
    }

    /// Parses an id. Returns nil unless the text is in canonical form.
    public init?(_ text: String) {
        let parts = text.split(separator: "-", omittingEmptySubsequences: false).map { UInt64($0) }
        guard (4...5).contains(parts.count), let home = parts[0].flatMap(Home.init(code:)), let number = parts[1],
            let kind = UInt8(exactly: number), let subject = parts[2], let revision = parts[3]
        else { return nil }
        self.home = home
        place = JobIdentity(kind: kind, subject: subject, revision: revision)
        if parts.count == 5 {
            guard let due = parts[4], due <= Instant.latest.milliseconds else { return nil }
            self.due = Instant(milliseconds: due)
        } else {
            due = nil
        }
        guard description == text else { return nil }
    }

    public var description: String {
        let numbers = [home.code, UInt64(place.kind), place.subject, place.revision]
        return (numbers + (due.map { [$0.milliseconds] } ?? [])).map { String($0) }.joined(separator: "-")
    }
}
