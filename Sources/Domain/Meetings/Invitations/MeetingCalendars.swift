import DomainAccounts
import DomainCalendar
package import DomainCore
import DomainNotifications
import KVStore

extension RequestSubject.Kind {
    static let calendarFeed = RequestSubject.Kind(125, isPreexisting: true)
}

/// The secret of a user's feed. It is stored as it is, so that its owner can look the URL up again; it protects only
/// data that the same store holds. The URL does not expire, but a recovery of the account ends it.
struct CalendarFeed: Record, Hashable {
    let secret: [UInt8]
    let createdAt: Instant
    var unknownFields = UnknownFields()

    static let secretBytes = 22

    init(secret: [UInt8], createdAt: Instant) {
        self.secret = secret
        self.createdAt = createdAt
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        secret = try reader.bytes(1)
        createdAt = try reader.instant(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.bytes(1, secret)
        writer.instant(2, createdAt)
    }

    @Sendable static func key(of user: UserID) -> DomainKey { Table.calendarFeeds.rows(of: user) }
}

/// Serves the calendar files of meetings, and the feeds to which users subscribe their calendars.
package struct MeetingCalendars: Sendable {
    /// The path of a feed is this, its token, and `.ics`.
    package static let feedPath = "/v1/calendars/"

    /// A feed has the newest meetings that fit these limits, among those that ended no longer than a year ago.
    static let maxFeedMeetings = 500
    private static let maxFeedBytes = 4 << 20
    private static let feedHistory = Duration.days(366)

    private let meetings: Meetings
    @Boxed private var settings: NotificationSettings
    private let secrets: any SecretMaker
    private var database: Database { meetings.services.database }

    init(_ meetings: Meetings, _ registry: ServiceRegistry) {
        self.meetings = meetings
        _settings = Boxed(wrappedValue: registry[NotificationSettings.self])
        secrets = registry[(any SecretMaker).self]
    }

    /// Returns a meeting's calendar file: the invitation for an attendee, and a published copy for any other reader.
    ///
    /// - Throws: `not-found`.
    package func file(for caller: MeetingCaller) async throws -> CalendarFile {
        let snapshot = try await database.snapshot()
        let view = try await meetings.view(as: caller, in: snapshot)
        let entry = try await CalendarEntry(view.meeting, sender: settings.sender.address, in: snapshot)
        guard let attendee = view.attendee, let address = try await snapshot.address(of: attendee) else {
            return CalendarFile(entry)
        }
        return CalendarFile(entry.addressed(to: attendee, at: address, tokens: meetings.tokens))
    }

    // MARK: Feeds

    package enum FeedState: Hashable, Sendable {
        case off
        case on(url: String)
        /// A recovery of the account has ended it.
        case ended
    }

    package func feedState(of user: UserID) async throws -> FeedState {
        let snapshot = try await database.snapshot()
        guard let feed = try await snapshot.record(CalendarFeed.self, at: CalendarFeed.key(of: user))?.record else {
            return .off
        }
        if try await snapshot.hasEnded(.calendarFeed, of: user, grantedAt: feed.createdAt) { return .ended }
        return .on(url: url(of: feed, user))
    }

    /// Gives a user's feed a new URL. The former one stops working.
    package func renewFeed(
        of user: UserID,
        once key: RequestKey?,
        answer: (_ url: String) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let secret = secrets.random(CalendarFeed.secretBytes)
        return try await meetings.requests.run(key, .init(.calendarFeed, user)) { txn in
            guard try await !txn.isErased(user) else { throw DomainError.notFound }
            let feed = CalendarFeed(secret: secret, createdAt: try await txn.timeOfGrant())
            // Replacing a feed ends the access through its old URL.
            if try await txn.get(CalendarFeed.key(of: user).bytes) != nil { txn.allowDiskReserve() }
            txn.put(feed, at: CalendarFeed.key(of: user))
            return answer(url(of: feed, user))
        }
    }

    /// Turns a user's feed off. Idempotent.
    package func removeFeed(of user: UserID) async throws {
        _ = try await database.transact { txn in
            let key = CalendarFeed.key(of: user)
            if try await txn.get(key.bytes) != nil { txn.delete(key) }
        }
    }

    /// Returns the meetings that a feed's owner hosts, or is invited to and has not rejected.
    ///
    /// - Parameter token: The last part of the feed's URL, with or without `.ics`.
    /// - Throws: `not-found`.
    package func feed(_ token: String) async throws -> CalendarFile {
        let snapshot = try await database.snapshot()
        let user = try await owner(ofFeed: token, in: snapshot)
        let now = snapshot.timestamp.instant
        var filter = MeetingFilter()
        filter.isOwn = true
        filter.from = now.advanced(by: .zero - Self.feedHistory)
        var builder = CalendarFile.Builder()
        var count = 0
        let remembering = snapshot.remembering()
        let views = ListCursor(pageSize: 100) { [filter] in try await meetings.list(filter, for: user, $0) }
        for try await view in views where view.meeting.host == user || !view.isRejected {
            guard count < Self.maxFeedMeetings, builder.byteCount < Self.maxFeedBytes else { break }
            builder.add(try await CalendarEntry(view.meeting, sender: settings.sender.address, in: remembering))
            count += 1
        }
        let name = settings.sender.name.isEmpty ? "Meetings" : "\(settings.sender.name) meetings"
        return builder.file(.publish, feedName: name, now: now)
    }

    private func url(of feed: CalendarFeed, _ user: UserID) -> String {
        let id = withUnsafeBytes(of: user.rawValue.bigEndian) { Array($0) }
        return settings.siteURL + Self.feedPath + Base64.encodeForAddresses(id + feed.secret) + ".ics"
    }

    private func owner(ofFeed token: String, in snapshot: Snapshot) async throws -> UserID {
        guard let bytes = Base64.decodeForAddresses(token.hasSuffix(".ics") ? token.dropLast(4) : token[...]),
            bytes.count == 8 + CalendarFeed.secretBytes,
            let user = UserID(checking: bytes.prefix(8).reduce(0) { $0 << 8 | UInt64($1) }),
            let feed = try await snapshot.record(CalendarFeed.self, at: CalendarFeed.key(of: user))?.record,
            feed.secret.equalsInConstantTime(bytes[8...]),
            try await !snapshot.hasEnded(.calendarFeed, of: user, grantedAt: feed.createdAt),
            try await !snapshot.isErased(user), try await !snapshot.isBlocked(user)
        else { throw DomainError.notFound }
        return user
    }
}

extension MeetingView {
    /// Whether the reader has rejected the meeting at its present time, and no coming occurrence is an exception.
    fileprivate var isRejected: Bool {
        guard let attendee, attendee.currentAnswer(for: nil, in: meeting) == .rejected else { return false }
        let timetable = MeetingTimetable(meeting)
        let answered = attendee.occurrenceAnswers.map { meeting.slot(onDateOf: $0.occurrence) }
        return (answered + meeting.changes.map(\.occurrence)).compactMap(timetable.occurrence(at:)).allSatisfy {
            $0.isCancelled || $0.endsAt <= now || attendee.currentAnswer(for: $0.occurrence, in: meeting) == .rejected
        }
    }
}
