package import KVStore

/// The progress of erasing a user. It stays afterwards, as proof and to refuse the user's late requests.
///
///     first commit ──▶ pass ──▶ (``settlingTime``) ──▶ last pass
///
/// The first commit deletes the account. A pass runs the steps of all capabilities. The last pass removes what requests
/// and jobs wrote that were already running at the first commit.
///
/// The erasure of a guest user is *partial* if some of their data is ``withheld``. Its first commit removes only their
/// address, and the steps skip that data. It has a key of its own, because the user does not count as erased.
///
/// Access tokens stay valid for seconds on other nodes, so idempotent requests and card payments check, without a read,
/// that this record is absent. A wallet donation on the fast path needs no check, because the first commit has found
/// the wallet empty. Writes that move no money are not fenced, and are left to the last pass.
///
/// The account is deleted, and its username becomes free. With an anonymized user record, every reader would have to
/// know that it is not a person, and a reader that forgot would send it email or give it a ticket. Encrypting each
/// user's data with a key that the erasure destroys would also cover backups, but would need a key store outside the
/// backups, and a lookup of the key for every read.
package struct Erasure: Record, Hashable {
    package let user: UserID
    package let requestedAt: Instant
    /// The user who has requested the erasure: the erased user, the account that has claimed an erased guest user, or
    /// an admin. For a caller who asked for help by telephone, it is a manager.
    package let requestedBy: UserID
    /// The user's display name. Kept until the end of the first pass, for the receipts of older donations.
    package private(set) var name: String?
    /// Kept until the end of the first pass, to find the records that quote the user name. The user's payouts that were
    /// not undone keep a copy for good.
    package private(set) var username: String?
    /// The email addresses, in folded form, that the user had confirmed. Kept until the end of the first pass, from
    /// feature level 4.
    package var addresses: [String] = []
    package var withheld = WithheldData()
    /// The start of the running pass, or nil between passes.
    package private(set) var passStartedAt: Instant?
    /// The name of the step to continue with, or nil for the first.
    package var step: String?
    package var cursor: [UInt8]?
    /// See ``ErasureContext/homes``.
    package var homes: Set<Home>
    /// The end of the last pass.
    package private(set) var finishedAt: Instant?
    /// Counts the requests for this erasure. Only the job of the latest one continues.
    package private(set) var generation: UInt64 = 1
    package var unknownFields = UnknownFields()

    /// Far longer than a revocation takes to reach all nodes, plus the duration of a request or a job's commit.
    package static let settlingTime = Duration.minutes(10)

    /// The names are nil for a person who never had an account.
    package init(_ user: UserID, name: String?, username: String?, by requester: UserID, at now: Instant) {
        self.user = user
        requestedAt = now
        requestedBy = requester
        self.name = name
        self.username = username
        passStartedAt = now
        homes = [Home(of: user)]
    }

    package static func key(of user: UserID) -> DomainKey { DomainKey(.erasures, in: Bucket(of: user)).appending(user) }

    package static func partialKey(of user: UserID) -> DomainKey { key(of: user).appending(1 as UInt64) }

    package var isPartial: Bool { !withheld.isEmpty }

    package var key: DomainKey { isPartial ? Self.partialKey(of: user) : Self.key(of: user) }

    /// The earliest start of the last pass.
    package var settledAt: Instant { requestedAt.advanced(by: Self.settlingTime) }

    /// Starts a pass, unless one is running.
    package mutating func startPass(at now: Instant) { passStartedAt = passStartedAt ?? now }

    package mutating func endPass(at now: Instant) {
        if let passStartedAt, passStartedAt >= settledAt { finishedAt = finishedAt ?? now }
        name = nil
        username = nil
        passStartedAt = nil
        step = nil
        cursor = nil
        addresses = []
    }

    /// Records that the erasure was requested again.
    package mutating func restart(at now: Instant) {
        generation += 1
        startPass(at: now)
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        user = try reader.id(1)
        requestedAt = try reader.instant(2)
        requestedBy = try reader.id(3)
        name = try reader.text(ifPresent: 4)
        username = try reader.text(ifPresent: 5)
        passStartedAt = try reader.instant(ifPresent: 6)
        step = try reader.text(ifPresent: 7)
        cursor = try reader.bytes(ifPresent: 8)
        let mask = try reader.number(9)
        homes = Set(Home.all.filter { mask >> UInt64($0.number) & 1 == 1 })
        finishedAt = try reader.instant(ifPresent: 10)
        generation = try reader.number(11)
        addresses = try reader.texts(12)
        withheld = try reader.record(ifPresent: 13) ?? WithheldData()
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, user)
        writer.instant(2, requestedAt)
        writer.id(3, requestedBy)
        writer.text(4, name)
        writer.text(5, username)
        writer.instant(6, passStartedAt)
        writer.text(7, step)
        writer.bytes(8, cursor)
        writer.number(9, homes.reduce(UInt64(0)) { $0 | 1 << UInt64($1.number) })
        writer.instant(10, finishedAt)
        writer.number(11, generation)
        writer.texts(12, addresses)
        writer.record(13, isPartial ? withheld : nil)
    }
}

extension Table {
    /// user → ``Erasure``
    package static let erasures = Table(0x1F)
}

extension Transaction {
    /// Adds a commit-time check, without a read, that a user has not been erased.
    package func requireNotErased(_ user: UserID) { check(Erasure.key(of: user).bytes, .isAbsent) }
}

extension RecordView {
    package func isErased(_ user: UserID) async throws(TransactionError) -> Bool {
        try await get(Erasure.key(of: user).bytes) != nil
    }
}

extension Snapshot {
    package func erased(among users: [UserID]) async throws(TransactionError) -> Set<UserID> {
        Set(zip(users, try await entries(at: users.map(Erasure.key(of:)))).filter { $1 != nil }.map(\.0))
    }
}

extension DomainError {
    /// The caller was erased after their request had been authenticated.
    package static let callerErased = DomainError(.unauthenticated, "unauthenticated", "The account was deleted.")
}
