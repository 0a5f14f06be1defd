import DomainAccounts
package import DomainCore
import KVStore

/// Creates a reset link for a user and sends it. The link lasts 30 minutes. Beyond the user's hourly limit, the job
/// does nothing and tells nobody.
struct PasswordResetGranted: Job {
    static let kind = JobKind(5, "password-reset")
    let user: UserID
    let id: UInt64
    var subject: UInt64 { id }
    var unknownFields = UnknownFields()

    init(_ user: UserID, id: UInt64) {
        self.user = user
        self.id = id
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        user = try reader.id(1)
        id = try reader.number(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, user)
        writer.number(2, id)
    }

    static func handler(_ notifier: Notifier, _ secrets: any SecretMaker) -> JobHandler {
        JobHandler.commit(PasswordResetGranted.self) { job, run in
            guard notifier.settings.hasMail,
                let user = try await run.snapshot.user(job.user),
                let credentials = try await run.snapshot.credentials(of: job.user),
                try await isWithinLimit(job.user, run)
            else { return { _ in } }
            let token = LinkTokens(notifier.settings.linkKeys, secrets).reset(job.id)
            guard let name = PasswordReset.name(of: token, secrets) else { return { _ in } }
            let reset = PasswordReset(
                id: job.id,
                user: job.user,
                createdAt: run.now,
                replaces: credentials.digest(secrets)
            )
            var message = Notifier.Message(
                user: job.user,
                notice: Notices.passwordReset,
                subject: NoticeSubject("password-reset", job.id),
                facts: [NoticeArgument("username", .text(user.username.description))],
                cause: .visitor
            )
            let address = try await resetAddress(of: job.user, at: run.now, run.snapshot)
            message.mailbox = address.map { Notifier.Mailbox($0, isLimited: false) }
            let mail = try await notifier.notify(message, run)
            return { txn in
                // A change of address since the snapshot has ended the user's links, and this one must not survive it.
                guard try await resetAddress(of: job.user, at: run.now, txn) == address else { return }
                txn.put(reset, at: PasswordReset.key(name))
                let listed = PasswordReset.keys(of: job.user).appendingNewestFirst(job.id)
                txn.put(PasswordResetListing(name: name, createdAt: run.now), at: listed)
                try txn.schedule(
                    PasswordResetCleanup(job.user, id: job.id),
                    at: run.home,
                    due: run.now.advanced(by: .hours(1))
                )
                try await mail(txn)
            }
        }
    }

    /// Returns the one address that gets a user's reset links, or nil if there is no such user. After a change of
    /// address without the password, it is the former address for as long as the change can be undone.
    static func resetAddress(of user: UserID, at now: Instant, _ view: some RecordView) async throws -> String? {
        guard let current = try await view.user(user)?.profile.email else { return nil }
        return try await FormerAddresses.read(of: user, view).resetEntry(at: now)?.address ?? current
    }

    private static func isWithinLimit(_ user: UserID, _ run: JobRun) async throws -> Bool {
        let known: [Stored<PasswordResetListing>] = try await run.snapshot.allRecords(
            under: PasswordReset.keys(of: user)
        )
        let recent = known.filter { run.now.duration(since: $0.record.createdAt) < .hours(1) }
        return recent.count < PasswordReset.hourlyLimit
    }
}

/// Deletes the records of a link some time after it has expired.
struct PasswordResetCleanup: Job {
    static let kind = JobKind(6, "password-reset-over")
    let user: UserID
    let id: UInt64
    var subject: UInt64 { id }
    var unknownFields = UnknownFields()

    init(_ user: UserID, id: UInt64) {
        self.user = user
        self.id = id
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        user = try reader.id(1)
        id = try reader.number(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, user)
        writer.number(2, id)
    }

    static func handler() -> JobHandler {
        JobHandler.commit(PasswordResetCleanup.self) { job, run in
            let key = PasswordReset.keys(of: job.user).appendingNewestFirst(job.id)
            guard let listed = try await run.snapshot.record(PasswordResetListing.self, at: key)?.record else {
                return { _ in }
            }
            return { txn in
                txn.delete(PasswordReset.key(listed.name))
                txn.delete(key)
            }
        }
    }
}

extension PasswordResetRequested {
    package static func handler() -> JobHandler {
        JobHandler.commit(PasswordResetRequested.self) { job, run in
            guard let user = try await run.snapshot.userID(named: job.username) else { return { _ in } }
            return { txn in try txn.schedule(PasswordResetGranted(user, id: job.id), at: Home(of: user), due: run.now)
            }
        }
    }
}

extension ResetByAddressRequested {
    static func handler() -> JobHandler {
        JobHandler.commit(ResetByAddressRequested.self) { job, run in
            var users: [UserID] = []
            for user in try await AddressIndex.users(with: job.address, run.snapshot) {
                let address = try await PasswordResetGranted.resetAddress(of: user, at: run.now, run.snapshot)
                if address.map(FoldedAddress.init) == job.address { users.append(user) }
            }
            if let username = job.username,
                let named = try await run.snapshot.userID(named: username),
                !users.contains(named)
            {
                users.append(named)
            }
            guard !users.isEmpty else { return { _ in } }
            let resets = zip(users, try await run.mint(users.count)).map { PasswordResetGranted($0, id: $1) }
            return { txn in
                for reset in resets { try txn.schedule(reset, at: Home(of: reset.user), due: run.now) }
            }
        }
    }
}
