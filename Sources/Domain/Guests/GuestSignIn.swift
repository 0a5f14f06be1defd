package import DomainAccounts
import DomainCore
import DomainNotifications
import KVStore

/// The sign-in links of one guest user. Expired ones stay until the next link is issued.
///
/// A new link does not invalidate older ones, and only unused links count against the limit. If a stranger's requests
/// reach the limit, the owner therefore has that many working links in their mailbox.
struct GuestSignIns: Record {
    static let lifetime = Duration.hours(1)
    static let unusedLimit = 3
    private static let usedLimit = 5

    private(set) var links: [Link] = []
    var unknownFields = UnknownFields()

    struct Link: Record {
        let id: UInt64
        let expiresAt: Instant
        /// Identifies the request that has used the link, so that its retry succeeds.
        var usedBy: [UInt8]?
        var unknownFields = UnknownFields()

        init(_ id: UInt64, expiresAt: Instant) {
            self.id = id
            self.expiresAt = expiresAt
        }

        init(from reader: inout RecordReader) throws(RecordError) {
            id = try reader.number(1)
            expiresAt = try reader.instant(2)
            usedBy = try reader.bytes(ifPresent: 3)
        }

        func write(to writer: inout RecordWriter) {
            writer.number(1, id)
            writer.instant(2, expiresAt)
            writer.bytes(3, usedBy)
        }
    }

    init() {}

    init(from reader: inout RecordReader) throws(RecordError) { links = try reader.records(1) }

    func write(to writer: inout RecordWriter) { writer.records(1, links) }

    /// Adds a link, unless the limit is reached.
    mutating func issue(_ id: UInt64, at now: Instant) -> Bool {
        let live = links.filter { now < $0.expiresAt }
        let unused = live.filter { $0.usedBy == nil }
        guard unused.count < Self.unusedLimit else { return false }
        let used = live.filter { $0.usedBy != nil }.suffix(Self.usedLimit)
        links = used + unused + [Link(id, expiresAt: now.advanced(by: Self.lifetime))]
        return true
    }

    /// Marks a link as used, unless it has expired or another request has used it.
    mutating func use(_ id: UInt64, by request: [UInt8], at now: Instant) -> Bool {
        guard let index = links.firstIndex(where: { $0.id == id && now < $0.expiresAt }),
            links[index].usedBy ?? request == request
        else { return false }
        links[index].usedBy = request
        return true
    }

    static func key(of user: UserID) -> DomainKey { Table.guestSignIns.rows(of: user) }
}

extension GuestVisits {
    static let signInPurpose = "guest-sign-in"

    /// Emails a sign-in link if the address has a guest user with fewer than ``GuestSignIns/unusedLimit`` unused links.
    /// The cost and the result are the same if it has none.
    package func requestSignIn(for address: String, in language: String? = nil) async throws {
        let folded = FoldedAddress(address)
        let job = GuestSignInRequested(folded, language: language, id: try await services.ids.mint(1)[0])
        _ = try await services.database.transact { txn in
            try job.schedule(at: services.now, in: txn)
        }
    }

    /// Uses a sign-in link.
    ///
    /// - Parameter retryKey: A value with which the same caller can repeat the request, or nil.
    /// - Throws: ``Accounts/linkExpired``, or a store error.
    package func signIn(_ token: String, retryKey: String? = nil) async throws -> GuestPass {
        guard let numbers = tokens.verify(Self.signInPurpose, token), numbers.count == 2 else {
            throw Accounts.linkExpired
        }
        let user = UserID(numbers[0])
        let id = numbers[1]
        let request = retryKey.map { secrets.digest(Array($0.utf8), key: Array("retry".utf8)) } ?? secrets.random(16)
        return try await services.database.transact { txn in
            let key = GuestSignIns.key(of: user)
            let now = try await txn.now()
            guard var signIns = try await txn.record(GuestSignIns.self, at: key)?.record,
                signIns.use(id, by: request, at: now)
            else { throw Accounts.linkExpired }
            guard let guest = try await txn.user(user), guest.hasOwnAddress else { throw Accounts.linkExpired }
            txn.put(signIns, at: key)
            // The link has arrived, so the mailbox works.
            try await bounces.unblock(guest.profile.email, in: txn)
            return GuestPass(user, .address, GuestMark(visit: id, isConfirmed: true), from: now)
        }.value
    }
}

extension GuestSignInRequested {
    static func handler(_ notifier: Notifier) -> JobHandler {
        JobHandler.commit(GuestSignInRequested.self) { job, run in
            let entry = try await run.snapshot.record(GuestEntry.self, at: GuestEntry.key(of: job.address))
            guard notifier.settings.hasMail, let user = entry?.record.user else { return { _ in } }
            let subject = NoticeSubject("sign-in", job.subject)
            let notify = try await notifier.notify(
                .init(user: user, notice: Notices.guestSignIn, subject: subject, cause: .recipient),
                run
            )
            return { txn in
                let key = GuestSignIns.key(of: user)
                var signIns = try await txn.record(GuestSignIns.self, at: key)?.record ?? GuestSignIns()
                guard try await txn.userExists(user),
                    signIns.issue(job.subject, at: try await txn.now())
                else { return }
                txn.put(signIns, at: key)
                if let language = job.language.flatMap(Language.init(rawValue:)) {
                    try await txn.setLanguage(language, of: user)
                }
                try await notify(txn)
            }
        }
    }
}
