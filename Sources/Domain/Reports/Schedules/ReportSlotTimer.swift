import DomainAccounts
import DomainCalendar
import DomainCore
import KVStore

extension FeatureLevel {
    /// The level from which a schedule's year is the tax year. A node below it would report the calendar year.
    fileprivate static let taxYearReports: FeatureLevel = 9
}

/// Queues the report of a schedule's next slot. The same commit moves ``ReportSchedule/nextAt``, so a slot gets at most
/// one report. Unlike other timers it has its own type, because it schedules itself again while the queue is full.
struct ReportSlotTimer: Job {
    static let kind = JobKind(183, "report-slot")

    let schedule: ReportScheduleID
    /// The job does nothing unless this is still the schedule's `nextAt`.
    let due: Instant
    /// A recheck runs before `due`, and only moves the timer if new time zone rules have made the slot earlier.
    fileprivate var isRecheck = false
    var subject: UInt64 { schedule.rawValue }
    /// A recheck has its own identity, so that verification does not take it for the timer.
    var revision: UInt64 { due.milliseconds - (isRecheck ? 1 : 0) }
    var unknownFields = UnknownFields()

    init(_ schedule: ReportScheduleID, due: Instant) {
        self.schedule = schedule
        self.due = due
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        schedule = try reader.id(1)
        due = try reader.instant(2)
        isRecheck = try reader.flag(ifPresent: 3) ?? false
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, schedule)
        writer.instant(2, due)
        writer.flag(3, isRecheck ? true : nil)
    }

    /// The delay of a slot whose organization's queue is full.
    private static let fullQueueDelay = Duration.minutes(10)

    /// How long before a slot its time is computed again.
    fileprivate static let recheckLead = Duration.hours(2)

    /// New rules of the time zone can move the slot before `due`. The slot before it is about a day earlier.
    private var earliest: Instant { due.advanced(by: .hours(-12)) }

    static func handler(_ reports: Reports) -> JobHandler {
        JobHandler.commit(ReportSlotTimer.self) { job, run in
            let id = ReportID(try await run.mint(1)[0])
            return { txn in
                let key = ReportKeys.schedule(job.schedule)
                guard let old = try await txn.record(ReportSchedule.self, at: key)?.record, old.nextAt == job.due
                else { return }
                var schedule = old
                if job.isRecheck {
                    guard let slot = try old.slots(from: job.earliest).first(where: { _ in true }),
                        slot.instant < job.due
                    else { return }
                    // Workers do not look for new jobs that were due long ago.
                    schedule.nextAt = min(job.due, max(slot.instant, try await txn.now()))
                } else if try await txn.isHidden(schedule.organization) {
                    // Showing the organization again does not resume the schedule.
                    schedule.pause(.hidden)
                } else if try await reports.access.organizers.upholdsGrants(
                    of: schedule.owner,
                    for: schedule.organization,
                    in: txn
                ) {
                    if try await txn.hasEnded(schedule) {
                        try await txn.pauseAfterRecovery(&schedule)
                    } else {
                        try await job.run(&schedule, as: id, reports, in: txn)
                    }
                } else {
                    // The owner is blocked or no longer a manager, so their schedules are paused and passed on. A block
                    // alone does not do that earlier, because it may be lifted before the next slot.
                    let handover = ScheduleHandover(access: reports.access)
                    return try await handover.run(from: old.owner, of: old.organization, in: txn)
                }
                try await txn.save(schedule, replacing: old)
                try await txn.scheduleRecheck(of: schedule)
            }
        }
    }

    private func run(
        _ schedule: inout ReportSchedule,
        as id: ReportID,
        _ reports: Reports,
        in txn: Transaction
    )
        async throws
    {
        let now = try await txn.now()
        let reached = try schedule.slots(from: earliest).prefix { $0.instant <= max(now, due) }
        // There may be none, if the rules of the time zone have changed since the timer was set.
        if let slot = reached.suffix(ReportLimits.missedSlots).first {
            let zone = NamedTimeZone(storedOrUTC: schedule.timeZone)
            let isTaxYear = schedule.period == .year && txn.level >= .taxYearReports
            let yearStart = isTaxYear ? try await txn.yearStart(of: schedule.organization) : .january
            var report = Report(
                id,
                try await schedule.source.resolve(for: schedule.organization, in: txn),
                schedule.format,
                organization: schedule.organization,
                period: schedule.period.bounds(at: slot.local, in: zone, yearStart: yearStart),
                timeZone: schedule.timeZone,
                by: schedule.owner,
                at: now
            )
            report.schedule = schedule.id
            report.slot = slot.local
            if txn.level >= .lateEntries {
                let isLast = try !schedule.slots(from: slot.instant).contains { $0.instant > slot.instant }
                report.lateEntries = schedule.lateEntries(for: report, isLast: isLast)
            }
            for user in schedule.recipients
            where try await reports.access.organizers.isMember(user, of: schedule.organization, in: txn) {
                report.recipients.append(user)
            }
            guard try await reports.enqueue(report, waitingLimit: ReportLimits.waitingSlots, in: txn) else {
                return try txn.schedule(self, at: schedule.home, due: now.advanced(by: Self.fullQueueDelay))
            }
            schedule.advance(past: report)
        }
        schedule.nextAt = try schedule.slots(from: due).first { $0.instant > due }?.instant
    }
}

extension ReportSchedule {
    mutating func pause(_ reason: PauseReason) {
        pauseReason = reason
        nextAt = nil
    }
}

extension Transaction {
    /// Call it after setting ``ReportSchedule/nextAt``. The recheck of an earlier value stays, and does nothing.
    func scheduleRecheck(of schedule: ReportSchedule) async throws(TransactionError) {
        guard let next = schedule.nextAt else { return }
        let time = next.advanced(by: .zero - ReportSlotTimer.recheckLead)
        guard try await now() < time else { return }
        var recheck = ReportSlotTimer(schedule.id, due: next)
        recheck.isRecheck = true
        // The schedule may have had this time before.
        cancel(recheck, at: schedule.home, due: time)
        try self.schedule(recheck, at: schedule.home, due: time)
    }

    /// Counts a finished report for its schedule, and pauses a schedule that keeps failing.
    func countForSchedule(_ report: Report) async throws(TransactionError) {
        guard let id = report.schedule,
            let old = try await record(ReportSchedule.self, at: ReportKeys.schedule(id))?.record,
            report.status == .failed || old.failures > 0
        else { return }
        var schedule = old
        schedule.failures = report.status == .failed ? schedule.failures + 1 : 0
        if report.status == .failed { schedule.takeBackLateEntries(of: report) }
        if schedule.failures >= ReportLimits.failures, schedule.pauseReason == nil {
            schedule.pause(.failing)
        }
        try await save(schedule, replacing: old)
    }
}
