package import KVStore

/// A problem that needs the operator or an admin, such as a late backup or a dispute's deadline. `galactl doctor` and
/// the console show it, and admins are notified.
///
/// An incident is open until it is resolved, or until its deadline. Without a deadline, it closes when it has not been
/// raised again for its kind's lifetime.
package struct Incident: Record, Hashable {
    /// What all incidents with one cause share: the severity, the title and the remedy.
    package struct Kind: Hashable, Sendable {
        /// The name of `doctor`'s check.
        package let name: String
        let severity: Severity
        let title: String
        package let remedy: String
        /// How long an incident stays open after it was last raised.
        let lifetime: Duration

        package init(
            _ name: String,
            _ severity: Severity,
            title: String,
            remedy: String,
            lifetime: Duration = .seconds(86_400)
        ) {
            self.name = name
            self.severity = severity
            self.title = title
            self.remedy = remedy
            self.lifetime = lifetime
        }
    }

    /// The raw values are persisted.
    package enum Severity: UInt64, Sendable {
        case warning = 1
        case failure = 2
    }

    /// The minimum time between two notifications of an incident that comes and goes.
    static let notificationInterval = Duration.days(1)
    package static let keys = DomainKey(.incidents, in: Bucket(0))

    package let name: String
    /// Distinguishes the incidents of one kind, such as those of different nodes.
    package let subject: String
    package let severity: Severity
    package let title: String
    package let detail: String
    package let remedy: String
    package fileprivate(set) var since: Instant
    /// The time at which the incident closes unless it is raised again.
    package fileprivate(set) var until: Instant
    /// The time by which somebody must act. It replaces the kind's lifetime.
    package let deadline: Instant?
    package fileprivate(set) var notifiedAt: Instant?
    package var unknownFields = UnknownFields()

    /// - Parameter detail: A sentence without personal data.
    package init(_ kind: Kind, subject: String = "", _ detail: String, deadline: Instant? = nil, at now: Instant) {
        name = kind.name
        severity = kind.severity
        title = kind.title
        remedy = kind.remedy
        self.subject = subject
        let text = String(detail.unicodeScalars.prefix(1_000))
        self.detail = text.hasSuffix(".") ? text : text + "."
        since = now
        until = deadline ?? now.advanced(by: kind.lifetime)
        self.deadline = deadline
    }

    package var text: String { "\(title). \(detail) \(remedy)" + (deadline.map { " Deadline: \($0)." } ?? "") }

    package var key: DomainKey { Self.key(name, subject) }

    static func key(_ name: String, _ subject: String) -> DomainKey { keys.appending(name).appending(subject) }

    package func isOpen(at now: Instant) -> Bool { now < until }

    /// Whether the record can be deleted: the incident is closed, and no longer suppresses a repeated notification.
    package func isObsolete(at now: Instant) -> Bool { !isOpen(at: now) && mayNotify(at: now) }

    fileprivate func mayNotify(at now: Instant) -> Bool {
        notifiedAt.map { now >= $0.advanced(by: Self.notificationInterval) } ?? true
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        name = try reader.text(1)
        subject = try reader.text(2)
        severity = try reader.choice(3)
        title = try reader.text(4)
        detail = try reader.text(5)
        remedy = try reader.text(6)
        since = try reader.instant(7)
        until = try reader.instant(8)
        notifiedAt = try reader.instant(ifPresent: 9)
        deadline = try reader.instant(ifPresent: 10)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, name)
        writer.text(2, subject)
        writer.choice(3, severity)
        writer.text(4, title)
        writer.text(5, detail)
        writer.text(6, remedy)
        writer.instant(7, since)
        writer.instant(8, until)
        writer.instant(9, notifiedAt)
        writer.instant(10, deadline)
    }
}

extension Table {
    static let incidents = Table.extended(223)
}

extension RecordView {
    /// Returns an incident, which may have ended.
    package func incident(_ kind: Incident.Kind, subject: String) async throws(TransactionError) -> Incident? {
        try await record(at: Incident.key(kind.name, subject))?.record
    }
}

extension Transaction {
    /// Opens or extends an incident. The admins are notified when it opens, and again when its deadline changes.
    package func raise(_ new: Incident) async throws(TransactionError) {
        let now = new.since
        let old = try await record(Incident.self, at: new.key)?.record
        var incident = new
        if old?.deadline == new.deadline { incident.notifiedAt = old?.notifiedAt }
        if let old, old.isOpen(at: now) { incident.since = old.since }
        let isAnnounced = incident.notifiedAt.map { $0 >= incident.since } ?? false
        if !isAnnounced, incident.mayNotify(at: now) {
            incident.notifiedAt = now
            try await schedule(IncidentRaised(incident), inLine: 0, at: Home(0), due: now)
        }
        put(incident, at: incident.key)
    }

    /// Closes an incident, if there is one.
    package func resolve(_ kind: Incident.Kind, subject: String = "") async throws(TransactionError) {
        // The current time would not do, because it is still in the future on a node whose clock lags.
        let closed = Instant(milliseconds: 0)
        guard var incident = try await incident(kind, subject: subject), incident.until != closed
        else { return }
        incident.until = closed
        put(incident, at: incident.key)
    }
}
