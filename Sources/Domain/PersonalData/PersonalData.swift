package import DomainAccounts
package import DomainCore
import KVStore

/// Exports and erases the data of a user.
///
/// This type checks no roles, and knows no capability's tables. Each capability is a `PersonalDataProvider`, and lists
/// the parts that export or erase its own data.
///
/// An ``Export`` reads all sections from one snapshot, a page at a time, and is not stored. A user's own export
/// includes their *guest users*, which hold what was done under their confirmed addresses without an account. An
/// admin's export omits those, the user's anonymous donations and the rows that would reveal them.
///
/// If a charity has corrected a guest user's address, the holder of that address can neither export nor erase the gifts
/// to that charity (`WithheldData`). An admin who names the guest user can.
///
/// An erasure is too large for one transaction. Its progress is stored in an `Erasure`:
///
/// 1. ``beginErasure(of:by:passwordHash:)`` deletes the account and its guest users in one commit, unless a capability
///    reports a conflict. The same commit schedules an `ErasureJob`.
/// 2. A *pass* runs the ``ErasureSteps`` of all capabilities, each before those that it depends on. Each commit stores
///    a step's changes with its cursor. The request runs the first commits itself, and the job runs the rest.
/// 3. After a delay, a last pass removes what was written by requests and jobs that were running at the first commit.
package struct PersonalData: Sendable {
    /// The sections of an export, in order.
    package let sections: [ExportSection]
    let registry: ServiceRegistry
    let steps: ErasureSteps
    /// Each checks that a user may be erased, and returns a capability's changes for the first commit.
    private let beginnings: [@Sendable (UserID, Snapshot) async throws -> JobChanges]
    /// Each returns the ids of records that an admin's export must not mention.
    private let concealments: [@Sendable (UserID, Snapshot) async throws -> Set<UInt64>]

    var services: Services { registry.services }

    /// - Parameter registry: Holds the services of all capabilities.
    package init(_ registry: ServiceRegistry) {
        self.registry = registry
        let lists = registry.capabilities.compactMap { ($0 as? any PersonalDataProvider.Type)?.personalData }
        let parts = lists.joined() + CorePersonalData.parts
        sections = parts.compactMap { if case .section(let section) = $0 { section } else { nil } }
        beginnings = parts.compactMap { if case .begin(let plan) = $0 { plan } else { nil } }
        concealments = parts.compactMap { if case .concealed(let find) = $0 { find } else { nil } }
        steps = ErasureSteps(lists.reversed().joined() + CorePersonalData.parts)
    }

    // MARK: Export

    /// All data of one user at one time.
    package struct Export: Sendable {
        package let user: UserID
        package let sections: [ExportSection]
        /// False if the export is for an admin, and so omits anonymous donations.
        package let isForUser: Bool
        /// The account's guest users. Their rows follow the account's in each list.
        fileprivate let guests: [UserID]
        fileprivate let concealed: Set<UInt64>
        fileprivate let withheld: [UserID: WithheldData]
        fileprivate let snapshot: Snapshot
        fileprivate let registry: ServiceRegistry

        package var at: Instant { snapshot.timestamp.instant }

        /// Reads one page of a section.
        package func page(
            of section: ExportSection,
            after cursor: [UInt8]?
        ) async throws -> (rows: [ExportValue], next: [UInt8]?) {
            guard !guests.isEmpty, section.isList else { return try await page(of: section, for: user, after: cursor) }
            // The cursor's first byte says whose rows it is in.
            let owner = cursor?.first ?? 0
            let inner = Array(cursor?.dropFirst() ?? [])
            let id = owner == 0 ? user : guests[Int(owner) - 1]
            let found = try await page(of: section, for: id, after: inner.isEmpty ? nil : inner)
            return (found.rows, found.next.map { [owner] + $0 } ?? (owner < guests.count ? [owner + 1] : nil))
        }

        private func page(
            of section: ExportSection,
            for user: UserID,
            after cursor: [UInt8]?
        ) async throws -> (rows: [ExportValue], next: [UInt8]?) {
            let page = PageRequest(limit: 200, after: cursor)
            var context = ExportContext(user: user, snapshot: snapshot, page: page, registry: registry)
            context.followsAccount = user != self.user
            context.withheld = withheld[user] ?? WithheldData()
            let concealed = concealed.union(context.withheld.records)
            context.concealed = concealed
            let (rows, next) = try await section.read(context)
            return (concealed.isEmpty || !section.isList ? rows : rows.filter { !$0.mentions(concealed) }, next)
        }
    }

    /// - Parameter reader: Any reader other than `user` gets an admin's export, which the security log records.
    /// - Throws: `not-found`, or a store error.
    package func export(of user: UserID, for reader: UserID) async throws -> Export {
        let snapshot = try await services.database.snapshot()
        guard try await snapshot.userExists(user) else { throw DomainError.notFound }
        if reader != user { try await services.recordSensitive(.userExported, by: reader, subject: user.rawValue) }
        var concealed: Set<UInt64> = []
        for find in concealments where reader != user { concealed.formUnion(try await find(user, snapshot)) }
        let guests = reader == user ? try await snapshot.guestUsers(of: user) : []
        return Export(
            user: user,
            sections: sections,
            isForUser: reader == user,
            guests: guests,
            concealed: concealed,
            withheld: reader == user ? try await withheldData(of: [user] + guests, from: user, snapshot) : [:],
            snapshot: snapshot,
            registry: registry
        )
    }

    /// Omits the users of whom nothing is withheld.
    private func withheldData(
        of users: [UserID],
        from reader: UserID,
        _ snapshot: Snapshot
    ) async throws -> [UserID: WithheldData] {
        guard let corrector = registry.capabilities.compactMap({ $0 as? any AddressCorrector.Type }).first else {
            return [:]
        }
        var found: [UserID: WithheldData] = [:]
        for user in users {
            let data = try await corrector.withheldData(of: user, from: reader, snapshot)
            if !data.isEmpty { found[user] = data }
        }
        return found
    }

    // MARK: Erasure

    /// Delays the first `ErasureJob`, so that the request can run the first commits without racing it.
    private static let jobDelay = Duration.seconds(5)

    /// Deletes a user's account in one commit, which also schedules the job that erases the rest. For a user who is
    /// already erased, it starts another pass.
    ///
    /// - Parameter passwordHash: The hash that the user's password was checked against. Nil if an admin or a guest
    ///   user makes the request.
    /// - Returns: The revocation of the user's tokens, which the node should apply immediately. Nil if the user was
    ///   already erased, or the erasure is partial.
    /// - Throws: `not-found`, `unauthenticated` if the password has changed, a conflict that a capability reports, or a
    ///   store error.
    package func beginErasure(
        of user: UserID,
        by requester: UserID,
        passwordHash: String? = nil
    ) async throws -> Revocation? {
        let snapshot = try await services.database.snapshot()
        var changes: [JobChanges] = []
        var guests: [UserID] = []
        var withheld: [UserID: WithheldData] = [:]
        if try await !snapshot.isErased(user) {
            guard try await snapshot.userExists(user) else { throw DomainError.notFound }
            for plan in beginnings { changes.append(try await plan(user, snapshot)) }
            // In the same commit, because only the account leads to its guest users.
            guests = try await snapshot.guestUsers(of: user)
            for guest in guests {
                for plan in beginnings { changes.append(try await plan(guest, snapshot)) }
            }
            // An admin who erases an account also leaves its guest users' withheld gifts, which may be a stranger's.
            withheld = try await withheldData(of: requester == user ? [user] + guests : guests, from: user, snapshot)
        }
        return try await services.database.transact { txn -> Revocation? in
            txn.allowDiskReserve()
            let now = try await txn.now()
            if var erasure = try await txn.record(Erasure.self, at: Erasure.key(of: user))?.record {
                erasure.restart(at: now)
                try start(erasure, in: txn)
                return nil
            }
            // A guest user who has appeared since the snapshot was not checked.
            guard try await txn.guestUsers(of: user) == guests else { throw TransactionError.overloaded }
            if passwordHash != nil {
                try await services.recordSensitive(.accountDeleted, by: user, in: txn)
            } else if !requester.isGuest {
                try await services.recordSensitive(.userErased, by: requester, subject: user.rawValue, in: txn)
            }
            let addresses = try await txn.confirmedAddresses(of: user)
            for change in changes { try await change(txn) }
            func remove(_ id: UserID, passwordHash: String?) async throws -> (Erasure, Revocation?) {
                guard let kept = withheld[id] else {
                    return try await Accounts.remove(id, by: requester, passwordHash: passwordHash, txn)
                }
                return (try await Accounts.removeAddress(of: id, keeping: kept, by: requester, txn), nil)
            }
            var (erasure, revocation) = try await remove(user, passwordHash: passwordHash)
            erasure.addresses = addresses.map(\.text)
            if user.isGuest { try await replacePartialErasure(with: &erasure, in: txn) }
            try start(erasure, in: txn)
            for guest in guests { try start(await remove(guest, passwordHash: nil).0, in: txn) }
            return revocation
        }.value
    }

    /// Deletes a guest user's earlier partial erasure. The new erasure takes over its addresses, and ends its job.
    private func replacePartialErasure(with erasure: inout Erasure, in txn: Transaction) async throws {
        let key = Erasure.partialKey(of: erasure.user)
        guard let partial = try await txn.record(Erasure.self, at: key)?.record else { return }
        txn.delete(key)
        erasure.addresses += partial.addresses
        erasure.restart(at: erasure.requestedAt)
    }

    private func start(_ erasure: Erasure, in txn: Transaction) throws(TransactionError) {
        try txn.start(erasure, due: services.now.advanced(by: Self.jobDelay))
    }

    /// Works on the running pass of an erasure, so that most requests can report its end. The job does the rest.
    ///
    /// - Parameter commits: The maximum number of commits. It also stops before the job is due.
    /// - Returns: Whether the pass has ended.
    package func continueErasure(of user: UserID, commits: Int = 40) async throws -> Bool {
        let deadline = services.now.advanced(by: Self.jobDelay - .seconds(1))
        for _ in 0..<commits where services.now < deadline {
            guard let stored = try await services.database.snapshot().latestErasure(of: user) else {
                throw DomainError.notFound
            }
            if stored.record.passStartedAt == nil { return true }
            let progress = try await advance(stored.record)
            do {
                _ = try await services.database.transact { txn in
                    txn.allowDiskReserve()
                    txn.check(stored.record.key.bytes, .hasVersion(stored.version))
                    try await progress.write(in: txn)
                }
                if progress.erasure.passStartedAt == nil { return true }
            } catch TransactionError.refused(.checkFailed, _) {
                continue
            }
        }
        return false
    }

    /// Returns a user's erasure, or nil if none was requested.
    package func erasure(of user: UserID) async throws -> Stored<Erasure>? {
        try await services.database.snapshot().record(at: Erasure.key(of: user))
    }
}

extension Snapshot {
    /// Returns a user's erasure or, if there is none, their partial erasure.
    func latestErasure(of user: UserID) async throws -> Stored<Erasure>? {
        if let whole = try await record(Erasure.self, at: Erasure.key(of: user)) { return whole }
        return try await record(Erasure.self, at: Erasure.partialKey(of: user))
    }
}
