package import DomainCalendar
package import DomainCore
package import DomainQueries
package import KVStore

/// One run of a query, and the state of its file.
///
///     queued ──▶ running ──▶ ready ──▶ expired
///                   └──────▶ failed ─────▲
package struct Report: Record, Hashable {
    /// The raw values are persisted.
    package enum Status: UInt64, Hashable, Sendable, CaseIterable {
        case queued = 1
        case running = 2
        case ready = 3
        case failed = 4
        case expired = 5

        package var name: String { "\(self)" }
        package var isUnfinished: Bool { self == .queued || self == .running }
    }

    package let id: ReportID
    package let organization: OrganizationID
    /// The user who requested it, or the owner of its schedule.
    package let creator: UserID
    package let content: ReportContent
    package let format: ReportFormat
    package let from: Instant?
    package let to: Instant?
    package let timeZone: String
    package internal(set) var schedule: ReportScheduleID?
    /// The occurrence of the schedule for which the report was made. Nil for a requested report.
    package internal(set) var slot: LocalDateTime?
    /// The entries that the schedule's earlier reports have missed.
    var lateEntries: LateEntries?
    /// The schedule's recipients who were still members when the report was queued. ``isShared(with:)`` says which of
    /// them may read it without being organizers.
    package internal(set) var recipients: [UserID] = []
    package let createdAt: Instant
    package internal(set) var status = Status.queued
    /// The raw value of a ``ReportFailure``.
    package internal(set) var reason: String?
    /// The timestamp of the snapshot; nil until the report runs.
    package internal(set) var at: Timestamp?
    package internal(set) var progress = ReportProgress()
    /// Counts the slices. Only the slice with this number may write, which fences off a node that was given up on.
    var generation: UInt64 = 0
    /// The due time of its ``lifetimeTimer``. Until it finishes, this is the end of a slice's lease, or nil if no slice
    /// holds one.
    var timer: Instant?
    /// The number of leases that ran out since rows were last stored.
    var interruptions = 0
    var workedMilliseconds = 0
    /// One more than the highest part number written. Parts beyond the progress are leftovers of an earlier attempt.
    var storedParts = 0
    package internal(set) var finishedAt: Instant?
    /// The users who were notified in the commit that finished it.
    package internal(set) var notified: [UserID] = []
    package var unknownFields = UnknownFields()

    init(
        _ id: ReportID,
        _ content: ReportContent,
        _ format: ReportFormat,
        organization: OrganizationID,
        period: (from: Instant?, to: Instant?),
        timeZone: String,
        by creator: UserID,
        at now: Instant
    ) {
        self.id = id
        self.organization = organization
        self.creator = creator
        self.content = content
        self.format = format
        (from, to) = period
        self.timeZone = timeZone
        createdAt = now
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        organization = try reader.id(2)
        creator = try reader.id(3)
        content = try reader.record(4)
        format = try reader.choice(5)
        from = try reader.instant(ifPresent: 6)
        to = try reader.instant(ifPresent: 7)
        timeZone = try reader.text(8)
        schedule = try reader.id(ifPresent: 9)
        slot = try reader.localTime(ifPresent: 10)
        recipients = try reader.numbers(11).map { UserID($0) }
        createdAt = try reader.instant(12)
        status = try reader.choice(13)
        reason = try reader.text(ifPresent: 14)
        at = try reader.number(ifPresent: 15).map { Timestamp($0) }
        progress = try reader.record(16)
        generation = try reader.number(17)
        timer = try reader.instant(ifPresent: 18)
        interruptions = try reader.tally(19)
        workedMilliseconds = try reader.tally(20)
        storedParts = try reader.tally(21)
        finishedAt = try reader.instant(ifPresent: 22)
        notified = try reader.numbers(23).map { UserID($0) }
        lateEntries = try reader.record(ifPresent: 24)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, organization)
        writer.id(3, creator)
        writer.record(4, content)
        writer.choice(5, format)
        writer.instant(6, from)
        writer.instant(7, to)
        writer.text(8, timeZone)
        writer.id(9, schedule)
        writer.localTime(10, slot)
        writer.numbers(11, recipients.map(\.rawValue))
        writer.instant(12, createdAt)
        writer.choice(13, status)
        writer.text(14, reason)
        writer.number(15, at?.rawValue)
        writer.record(16, progress)
        writer.number(17, generation)
        writer.instant(18, timer)
        writer.tally(19, interruptions)
        writer.tally(20, workedMilliseconds)
        writer.tally(21, storedParts)
        writer.instant(22, finishedAt)
        writer.numbers(23, notified.map(\.rawValue))
        writer.record(24, lateEntries)
    }

    /// The time at which a finished report expires.
    package var expiresAt: Instant? { status == .ready || status == .failed ? timer : nil }

    package var warnings: [QueryWarning] {
        // A schedule for all time sets `to`, but its owner has chosen no period.
        let isAllTime = schedule != nil && from == nil
        let warnings = (try? content.plan())?.warnings(from: from, to: isAllTime ? nil : to) ?? []
        return warnings + (status == .ready ? progress.warnings : []).map { .init(code: .impossibleValue, detail: $0) }
    }

    /// The period in local time, such as `2027-03-01 to 2027-03-31`. It omits a bound that the query ignores.
    package var periodText: String {
        switch periodEnds {
        case (nil, nil): "All time"
        case (let first?, nil): "From \(first)"
        case (nil, let last?): "Until \(last)"
        case (let first?, let last?): first == last ? first : "\(first) to \(last)"
        }
    }

    /// The title and the period without words, for a notification in any language: `Donations, 2027-03-01 – 2027-03-31`.
    var titleWithPeriod: String {
        let (first, last) = periodEnds
        if first == nil, last == nil { return content.title }
        let start = first ?? "…"
        let end = last ?? "…"
        return content.title + ", " + (start == end ? start : "\(start) – \(end)")
    }

    /// The local start and end of the period, as far as the query uses them.
    var periodEnds: (first: String?, last: String?) {
        let (from, to) = (try? content.plan())?.usedBounds(from: from, to: to) ?? (from, to)
        let zone = NamedTimeZone(storedOrUTC: timeZone)
        let start = from.map(zone.localTime(at:))
        let end = to.map(zone.localTime(at:))
        // People name a period of whole days by its last day, although `to` is exclusive.
        let isWholeDays = [start, end].allSatisfy { ($0?.minuteOfDay ?? 0) == 0 }
        let first = start.map { isWholeDays ? $0.date.description : $0.spacedText }
        let last = end.map { isWholeDays ? $0.date.adding(days: -1).description : $0.spacedText }
        return (first, last)
    }

    var home: Home { Home(namedBy: id) }

    var slotKey: DomainKey? {
        guard let schedule, let slot else { return nil }
        return ReportKeys.slots(of: schedule).appendingNewestFirst(UInt64(slot.minutesSince1970))
    }
}

/// The stored beginning of a report's file, and the position from which the query continues it.
package struct ReportProgress: Record, Hashable {
    package internal(set) var parts = 0
    package internal(set) var bytes = 0
    package internal(set) var rows = 0
    package internal(set) var percent = 0
    /// Nil at the beginning, and for a PDF file, which is stored only once all rows are read.
    var cursor: QueryCursor?
    /// The details of `QueryRun.warnings`.
    var warnings: [String] = []
    package var unknownFields = UnknownFields()

    init() {}

    package init(from reader: inout RecordReader) throws(RecordError) {
        parts = try reader.tally(1)
        bytes = try reader.tally(2)
        rows = try reader.tally(3)
        percent = try reader.tally(4)
        cursor = try reader.record(ifPresent: 5)
        warnings = try reader.texts(6)
    }

    package func write(to writer: inout RecordWriter) {
        writer.tally(1, parts)
        writer.tally(2, bytes)
        writer.tally(3, rows)
        writer.tally(4, percent)
        writer.record(5, cursor)
        writer.texts(6, warnings)
    }
}

/// The reason that a report has failed. The raw values are persisted, and appear in the API.
package enum ReportFailure: String, Error, CaseIterable {
    case tooManyRows = "too-many-rows"
    case tooManyGroups = "too-many-groups"
    case tooSlow = "too-slow"
    case sumTooLarge = "sum-too-large"
    case tooLarge = "too-large"
    case storageQuotaExceeded = "storage-quota-exceeded"
    case tooManyColumns = "too-many-columns"
    /// Six leases in a row ran out without progress. The report may have crashed the nodes that held them.
    case interrupted
    case noFonts = "no-fonts"
    case internalError = "internal-error"
}

extension LocalDateTime {
    /// `2027-03-28 10:00`.
    var spacedText: String { description.split(separator: "T").joined(separator: " ") }
}

extension Report {
    /// Returns whether a member may read the report without being an organizer. Its creator cannot keep access beyond
    /// their role by naming themselves.
    func isShared(with user: UserID) -> Bool { user != creator && recipients.contains(user) }
}
