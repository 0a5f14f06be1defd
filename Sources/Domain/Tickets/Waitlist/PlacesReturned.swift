import DomainCore
import DomainEvents
import KVStore

/// Offers returned or added places to the waitlist in order of joining, and puts the remaining places on sale. The job
/// is stored in the event's home.
///
///     returned + free ──▶ held for each entry whose whole quantity fits ──▶ the rest is free
///
/// All decisions are based on reads within the transaction, because several of these jobs may share one transaction,
/// and each job must see the writes of the previous jobs.
struct PlacesReturned: Job {
    static let kind = JobKind(39, "places-returned")
    /// The maximum number of offers per commit. Further offers follow in later commits.
    private static let offersLimit = 20
    /// The maximum number of entries examined per commit.
    private static let entriesLimit = 1_000

    let event: EventID
    /// The id of the record that triggered the job. It distinguishes jobs that are due at the same time.
    let revision: UInt64
    /// The cursor into a long queue, or nil for the start.
    let after: [UInt8]?
    /// The entries before the cursor for which places are kept until their sale starts.
    fileprivate var kept: [QueuedEntry] = []
    var subject: UInt64 { event.rawValue }
    var unknownFields = UnknownFields()

    /// The page of the queue that this job examines.
    fileprivate var page: PageRequest { PageRequest(limit: Self.entriesLimit, after: after) }

    init(_ event: EventID, cause: UInt64, after: [UInt8]? = nil) {
        self.event = event
        revision = cause
        self.after = after
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        event = try reader.id(1)
        revision = try reader.number(2)
        after = try reader.bytes(ifPresent: 3)
        kept = try reader.records(4)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, event)
        writer.number(2, revision)
        writer.bytes(3, after)
        writer.records(4, kept)
    }

    static func handler(_ reservations: Reservations) -> JobHandler {
        JobHandler.commit(PlacesReturned.self) { job, run in
            guard var pools = try await PlacePools(of: job.event, run.snapshot) else { return { _ in } }
            let queue: Page<Stored<QueuedEntry>> = try await run.snapshot.records(
                under: TicketKeys.queue(of: job.event),
                job.page
            )
            // Mint a reservation id for each candidate now, because ids cannot be minted inside a transaction. Kept
            // places are counted here as `OfferRound` counts them, so that the first candidate is served and every
            // round makes progress.
            for queued in job.kept { pools.keep(queued) }
            var users: [QueuedEntry] = []
            for queued in queue.items.map(\.record) where users.count < offersLimit {
                switch try await pools.eligibility(of: queued, run.now, run.snapshot) {
                case .fits: users.append(queued)
                case .fitsLater: pools.keep(queued)
                case .mustWait, .saleEnded: break
                }
            }
            let homes = users.map { Home(of: $0.user) }
            let ids = homes.isEmpty ? [] : try await reservations.services.ids.mint(at: homes)
            let reservationIDs = Dictionary(
                uniqueKeysWithValues: zip(users.map(\.entry), ids.map { ReservationID($0) })
            )
            return { txn in
                guard let pools = try await PlacePools(of: job.event, txn) else { return }
                // A hidden event offers nothing. Its places stay set aside, and showing it schedules this job again.
                if pools.sales.isHidden, pools.sales.status == .open { return }
                var round = OfferRound(pools, reservationIDs, at: run.now, reservations, txn)
                guard let next = try await round.run(job, maxDequeued: offersLimit) else { return }
                try txn.schedule(next, at: run.home, due: run.now.advanced(by: .milliseconds(1)))
            }
        }
    }
}

/// One pass over a page of an event's queue, in one transaction.
private struct OfferRound {
    private var pools: PlacePools
    private let reservationIDs: [WaitlistEntryID: ReservationID]
    private let now: Instant
    private let reservations: Reservations
    private let txn: Transaction

    init(
        _ pools: PlacePools,
        _ reservationIDs: [WaitlistEntryID: ReservationID],
        at now: Instant,
        _ reservations: Reservations,
        _ txn: Transaction
    ) {
        self.pools = pools
        self.reservationIDs = reservationIDs
        self.now = now
        self.reservations = reservations
        self.txn = txn
    }

    /// Offers places to the entries of one page, and ends the entries whose sale has ended or whose user would exceed
    /// the limit per user.
    ///
    /// - Parameters:
    ///   - job: Selects the page.
    ///   - maxDequeued: The maximum number of entries to remove from the queue, by an offer or by ending them.
    /// - Returns: The job for the next round, or nil if no remaining entry can be served.
    mutating func run(_ job: PlacesReturned, maxDequeued: Int) async throws -> PlacesReturned? {
        let queue: Page<Stored<QueuedEntry>> = try await txn.records(under: TicketKeys.queue(of: job.event), job.page)
        var ended = 0
        var isUnfinished = false
        var kept = job.kept
        for queued in kept { pools.keep(queued) }
        for queued in queue.items.map(\.record) where !isUnfinished {
            let eligibility = try await pools.eligibility(of: queued, now, txn)
            if eligibility == .mustWait { continue }
            if case .fitsLater(let starts) = eligibility {
                try keep(for: queued, until: starts)
                kept.append(queued)
                continue
            }
            guard ended < maxDequeued, eligibility == .saleEnded || reservationIDs[queued.entry] != nil else {
                isUnfinished = true
                continue
            }
            ended += 1
            if eligibility == .fits, let id = reservationIDs[queued.entry] {
                try await offer(id, to: queued)
            } else {
                try await end(queued)
                try announceEnd(to: queued)
            }
        }
        let isOver = !isUnfinished && (queue.next == nil || pools.isEmpty && pools.sales.status == .open)
        try pools.settle(isLast: isOver, in: txn)
        if pools.sales.hasWaitlist, job.after == nil, ended == queue.items.count, queue.next == nil {
            var sales = pools.sales
            sales.hasWaitlist = false
            txn.put(sales, at: TicketKeys.sales(of: sales.event))
        }
        if isOver { return nil }
        var next = PlacesReturned(job.event, cause: job.revision &+ 1, after: isUnfinished ? job.after : queue.next)
        next.kept = isUnfinished ? job.kept : Array(kept.prefix(10_000))
        return next
    }

    /// Sets places aside for an entry whose sale has not started, and schedules the round that offers them.
    private mutating func keep(for queued: QueuedEntry, until starts: Instant) throws(TransactionError) {
        pools.keep(queued)
        let job = PlacesReturned(pools.sales.event, cause: .max / 2)
        let home = Home(of: pools.sales.event)
        txn.cancel(job, at: home, due: starts)
        try txn.schedule(job, at: home, due: starts)
    }

    private func announceEnd(to queued: QueuedEntry) throws(TransactionError) {
        let news: TicketNews.News = pools.sales.status == .cancelled ? .cancelled : .waitlistClosed
        try TicketNews(news, of: pools.sales.event, for: queued.user, about: queued.entry).schedule(at: now, in: txn)
    }

    private func entry(_ queued: QueuedEntry) async throws(TransactionError) -> WaitlistEntry {
        guard let entry = try await txn.record(WaitlistEntry.self, at: queued.entryKey)?.record else {
            throw .unreadable("entry \(queued.entry) waits, and is missing")
        }
        return entry
    }

    private func end(_ queued: QueuedEntry) async throws(TransactionError) {
        try await txn.dequeue(entry(queued))
    }

    /// Holds the entry's places for its user. If that would exceed the limit per user, the entry ends instead, without
    /// a notification.
    private mutating func offer(_ id: ReservationID, to queued: QueuedEntry) async throws(TransactionError) {
        guard let type = pools.types[queued.type] else { return }
        let owned = TicketKeys.places(of: queued.user, type.id).bytes
        let guest = try await entry(queued).guest
        // The user may have reached their limit by reserving other places since joining.
        var taken = try await txn.counter(owned)
        if let guest, taken > 0 {
            let counted = try await txn.reservations(countedFor: guest, of: queued.user, at: now)
            taken = counted.reduce(0) { $0 + ($1.ownedPlaces[type.id] ?? 0) }
        }
        guard taken + pools.places(for: queued) <= type.details.placesLimitPerUser else {
            return try await end(queued)
        }
        let event = try await txn.requiredEvent(pools.sales.event).details
        var reservation = Reservation(
            id: id,
            of: queued.user,
            to: pools.sales.event,
            [.init(queued.quantity, of: type)],
            pools.sales.currency,
            made: now,
            expires: endOfOffer(for: event, saleEnds: type.details.saleEnds ?? pools.sales.ends)
        )
        pools.take(queued)
        reservation.guest = guest
        try reservation.assign(to: queued.client, in: txn)
        try txn.add(reservation.places, to: owned)
        try await reservations.write(reservation, in: txn)
        // A guest who must confirm free places gets the confirmation email instead of this notification.
        if !reservation.needsConfirmation {
            try txn.schedule(PlacesOffered(reservation), at: Home(of: queued.user), due: now)
        }
        try await txn.dequeue(entry(queued), offering: id)
    }

    /// Returns the time at which an offer expires.
    ///
    /// An offer takes at most half of the time until the event begins or the sale ends, so that the next entry gets a
    /// turn. That half is raised to the length of an ordinary hold if it is shorter, as it is once the event has begun.
    /// No offer outlasts the sale or ``TicketSettings/offerSeconds``.
    private func endOfOffer(for event: EventDetails, saleEnds: Instant?) -> Instant {
        let settings = reservations.context.settings
        let usual = now.advanced(by: .seconds(settings.offerSeconds))
        let saleEnds = saleEnds ?? .latest
        // The start is not a deadline for an event that runs on, such as a festival or an exhibition.
        let runsOn = event.isRunning(at: now) && !event.isOver(at: usual)
        let deadline = runsOn ? saleEnds : min(saleEnds, event.starts ?? .latest)
        let turn = max(deadline.duration(since: now) / 2, .seconds(settings.holdSeconds))
        return min(usual, saleEnds, now.advanced(by: turn))
    }
}
