import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainAccounts
@testable import DomainCore

private func holds(_ grant: Accounts.SessionGrant, _ view: RevocationView) -> Bool {
    !view.isRevoked(user: grant.user, session: grant.session, epoch: grant.epoch)
}

@Suite struct SessionTests {
    private let fixture = TestDomain()
    private var accounts: Accounts { fixture.accounts }

    /// The view of a node that has just read the revocation log.
    private func view() async throws -> RevocationView {
        var view = RevocationView()
        let read = try await RevocationLog(fixture.services.database).entries(since: nil)
        view.take(read.revocations, upTo: read.upTo)
        return view
    }

    private func expectOver(_ token: RefreshToken) async {
        do {
            _ = try await accounts.refresh(token)
            Issue.record("the token is still valid")
        } catch { expectEqual((error as? DomainError)?.kind, .unauthenticated) }
    }

    @Test func refreshTokensAreSingleUse() async throws {
        _ = try await fixture.user("amelie")
        let first = try await fixture.session("amelie")
        let second = try await accounts.refresh(first.refreshToken)
        let third = try await accounts.refresh(second.refreshToken)
        expectEqual(Set([first, second, third].map(\.refreshToken)).count, 3)
        expectEqual(Set([first, second, third].map(\.session)).count, 1)
    }

    @Test func aRetriedRefreshReturnsTheSameToken() async throws {
        _ = try await fixture.user("amelie")
        let first = try await fixture.session("amelie")
        let answer = try await accounts.refresh(first.refreshToken)
        fixture.model.advance(by: .seconds(9))
        try await expectEqual(accounts.refresh(first.refreshToken).refreshToken, answer.refreshToken)
        _ = try await accounts.refresh(answer.refreshToken)
    }

    @Test func tokenReuseAfterTheGracePeriodEndsTheSession() async throws {
        _ = try await fixture.user("amelie")
        let first = try await fixture.session("amelie")
        let other = try await fixture.session("amelie")
        let second = try await accounts.refresh(first.refreshToken)
        fixture.model.advance(by: .seconds(11))
        await expectOver(first.refreshToken)
        await expectOver(second.refreshToken)
        expect(try await !holds(second, view()))
        expect(try await holds(other, view()))
        _ = try await accounts.refresh(other.refreshToken)
    }

    @Test func reuseOfAnOlderTokenEndsTheSessionImmediately() async throws {
        _ = try await fixture.user("amelie")
        let first = try await fixture.session("amelie")
        let second = try await accounts.refresh(first.refreshToken)
        let third = try await accounts.refresh(second.refreshToken)
        await expectOver(first.refreshToken)
        await expectOver(third.refreshToken)
    }

    @Test func aGuessedTokenEndsNoSession() async throws {
        _ = try await fixture.user("amelie")
        let grant = try await fixture.session("amelie")
        for place in [18, 30] + [7, 16] {
            var bytes = grant.refreshToken.bytes
            bytes[place] ^= 1
            if let guess = RefreshToken(bytes) { await expectOver(guess) }
        }
        _ = try await accounts.refresh(grant.refreshToken)
    }

    @Test func malformedRefreshTokensAreRejected() async throws {
        _ = try await fixture.user("amelie")
        let bytes = try await fixture.session("amelie").refreshToken.bytes
        expectEqual(RefreshToken(bytes)?.bytes, bytes)
        expectNil(RefreshToken([]))
        expectNil(RefreshToken(Array(bytes.dropLast())))
        expectNil(RefreshToken([2] + bytes.dropFirst()))
        expectNil(RefreshToken([1] + [UInt8](repeating: 0, count: 64)))
    }

    @Test func concurrentRefreshesReturnTheSameToken() async throws {
        _ = try await fixture.user("amelie")
        let first = try await fixture.session("amelie")
        let tokens = try await withThrowingTaskGroup(of: RefreshToken.self) { group in
            for _ in 0..<10 { group.addTask { try await accounts.refresh(first.refreshToken).refreshToken } }
            return try await group.reduce(into: Set()) { $0.insert($1) }
        }
        expectEqual(tokens.count, 1)
    }

    @Test func aSessionExpiresWithoutRefreshes() async throws {
        _ = try await fixture.user("amelie")
        let grant = try await fixture.session("amelie")
        fixture.model.advance(by: .seconds(29 * 86_400))
        let next = try await accounts.refresh(grant.refreshToken)
        fixture.model.advance(by: .seconds(31 * 86_400))
        await expectOver(next.refreshToken)
    }

    @Test func aLogoutEndsItsSessionOnly() async throws {
        _ = try await fixture.user("amelie")
        let one = try await fixture.session("amelie")
        let other = try await fixture.session("amelie")
        try await accounts.endSession(one.session, of: one.user)
        try await accounts.endSession(one.session, of: one.user)
        await expectOver(one.refreshToken)
        expect(try await !holds(one, view()))
        expect(try await holds(other, view()))
    }

    @Test func endingAnotherUsersSessionHasNoEffect() async throws {
        _ = try await fixture.user("amelie")
        let stranger = try await fixture.user("berta").record.id
        let grant = try await fixture.session("amelie")
        let before = fixture.model.contents
        let revocation = try await accounts.endSession(grant.session, of: stranger)
        expectEqual(fixture.model.contents, before)
        var local = RevocationView()
        local.note(revocation, at: fixture.model.estimatedNow.instant)
        expect(!local.isRevoked(user: grant.user, session: grant.session, epoch: grant.epoch))
    }

    @Test func aPasswordChangeEndsTheOtherSessions() async throws {
        let user = try await fixture.user("amelie").record.id
        let one = try await fixture.session("amelie")
        let other = try await fixture.session("amelie")
        let candidate = try await accounts.loginCandidate(user)
        _ = try await accounts.changePassword(candidate, to: "new", keeping: one.session)
        expect(try await holds(one, view()))
        expect(try await !holds(other, view()))
        await expectOver(other.refreshToken)
        expect(try await holds(accounts.refresh(one.refreshToken), view()))
        expect(try await holds(fixture.session("amelie"), view()))
        // The password has changed since it was checked.
        await expectThrows(DomainError.self) { try await accounts.openSession(candidate) }
        await expectThrows(DomainError.self) {
            try await accounts.changePassword(candidate, to: "newer", keeping: nil)
        }
    }

    @Test func aRoleChangeRevokesAccessTokensButKeepsSessions() async throws {
        let user = try await fixture.user("amelie")
        let admin = Actor(user: UserID(1), roles: .admin)
        let before = try await fixture.session("amelie")
        let roles: Roles = [.donor, .agent]
        let changed = try await accounts.setRoles(roles, of: user.record.id, ifVersion: user.version, admin)
        expectEqual(changed.user.record.roles, roles)
        expect(try await !holds(before, view()))
        let after = try await accounts.refresh(before.refreshToken)
        expectEqual(after.roles, roles)
        expect(try await holds(after, view()))
        // A later password change does not bring the old roles back.
        let candidate = try await accounts.loginCandidate(user.record.id)
        _ = try await accounts.changePassword(candidate, to: "new", keeping: before.session)
        expect(try await !holds(before, view()))
        expect(try await holds(after, view()))
    }

    @Test func anAdminEndsOnlyTheGivenUsersSessions() async throws {
        let user = try await fixture.user("amelie").record.id
        _ = try await fixture.user("berta")
        let sessions = [try await fixture.session("amelie"), try await fixture.session("amelie")]
        let other = try await fixture.session("berta")
        let admin = Actor(user: UserID(1), roles: .admin)
        for _ in 0..<2 {
            _ = try await accounts.endSessions(of: user, admin)
            for session in sessions {
                expect(try await !holds(session, view()))
                expect(try await !accounts.holds(session.session, of: user, epoch: session.epoch))
                await expectOver(session.refreshToken)
            }
        }
        expect(try await holds(other, view()))
        _ = try await accounts.refresh(other.refreshToken)
        // The password still opens a valid session.
        expect(try await holds(accounts.refresh(fixture.session("amelie").refreshToken), view()))
    }

    /// A password change spares the session in which it was made; an administrator spares none.
    @Test func anAdminEndsTheSessionThatAPasswordChangeKept() async throws {
        let user = try await fixture.user("amelie").record.id
        let kept = try await fixture.session("amelie")
        _ = try await accounts.changePassword(accounts.loginCandidate(user), to: "new", keeping: kept.session)
        expect(try await holds(kept, view()))
        _ = try await accounts.endSessions(of: user, Actor(user: UserID(1), roles: .admin))
        expect(try await !holds(kept, view()))
        await expectOver(kept.refreshToken)
    }

    @Test func onlyAdminsEndOthersSessions() async throws {
        let user = try await fixture.user("amelie").record.id
        let session = try await fixture.session("amelie")
        let before = fixture.model.contents
        for actor in [user, UserID(5)] {
            await expectThrows(DomainError.forbidden) {
                try await accounts.endSessions(of: user, Actor(user: actor, roles: [.donor, .agent, .organizer]))
            }
        }
        await expectThrows(DomainError.notFound) {
            try await accounts.endSessions(of: UserID(5), Actor(user: UserID(1), roles: .admin))
        }
        expectEqual(fixture.model.contents, before)
        expect(try await holds(session, view()))
    }

    /// An access token without a role is refused.
    @Test func everyAccountHasTheDonorRole() async throws {
        let storedWithoutRole = try await fixture.user("amelie", roles: [])
        let id = storedWithoutRole.record.id
        try await expectEqual(fixture.session("amelie").roles, .donor)
        for roles in [Roles.admin, []] {
            let version = try await accounts.user(id).version
            _ = try await accounts.setRoles(roles, of: id, ifVersion: version, Actor(user: UserID(1), roles: .admin))
            try await expectEqual(accounts.user(id).record.roles, roles.union(.donor))
        }
    }

    @Test func onlyAdminsAssignRolesAndCannotDemoteThemselves() async throws {
        let user = try await fixture.user("amelie", roles: .admin)
        for roles in [Roles.donor, .agent, .organizer, .associate] {
            let actor = Actor(user: UserID(5), roles: roles)
            await expectThrows(DomainError.forbidden) {
                try await accounts.setRoles(.admin, of: user.record.id, ifVersion: user.version, actor)
            }
        }
        await expectThrows(DomainError.self) {
            try await accounts.setRoles(.donor, of: user.record.id, ifVersion: user.version, user.actor)
        }
    }

    @Test func theSessionLimitEvictsTheLeastRecentlyUsed() async throws {
        _ = try await fixture.user("amelie")
        let first = try await fixture.session("amelie")
        fixture.model.advance(by: .seconds(1))
        let second = try await fixture.session("amelie")
        for _ in 2..<Accounts.sessionLimit {
            fixture.model.advance(by: .seconds(1))
            _ = try await fixture.session("amelie")
        }
        fixture.model.advance(by: .seconds(1))
        // The first was used most recently, so the second is evicted.
        let refreshed = try await accounts.refresh(first.refreshToken)
        _ = try await fixture.session("amelie")
        await expectOver(second.refreshToken)
        expect(try await !holds(second, view()))
        _ = try await accounts.refresh(refreshed.refreshToken)
    }

    /// An entry is keyed by its transaction's start time, but becomes visible only at the commit.
    @Test func incrementalReadsSeeRevocationsThatCommitLate() async throws {
        _ = try await fixture.user("amelie")
        let grant = try await fixture.session("amelie")
        let log = RevocationLog(fixture.services.database)
        var view = RevocationView()
        _ = try await fixture.services.database.transact(patience: TransactionLimits.longestPatience) { transaction in
            try await RevocationLog.append(.session(grant.session, of: grant.user), transaction)
            fixture.model.advance(by: .seconds(55))
            let early = try await log.entries(since: view.nextRead)
            view.take(early.revocations, upTo: early.upTo)
        }
        expect(holds(grant, view))
        let read = try await log.entries(since: view.nextRead)
        view.take(read.revocations, upTo: read.upTo)
        expect(!holds(grant, view))
    }

    @Test func incrementalReadsMissNoRevocation() async throws {
        _ = try await fixture.user("amelie")
        let log = RevocationLog(fixture.services.database)
        var view = RevocationView()
        var ended: [Accounts.SessionGrant] = []
        for _ in 0..<20 {
            let grant = try await fixture.session("amelie")
            try await accounts.endSession(grant.session, of: grant.user)
            ended.append(grant)
            fixture.model.advance(by: .seconds(30))
            let read = try await log.entries(since: view.nextRead)
            view.take(read.revocations, upTo: read.upTo)
        }
        for grant in ended { expect(!holds(grant, view)) }
        while try await log.sweep(before: try require(view.readUpTo)) {}
        expect(try await log.entries(since: nil).revocations.isEmpty)
        view.forget(before: try require(view.readUpTo).advanced(by: .seconds(1)))
        for grant in ended { expect(holds(grant, view)) }
    }

    /// Ended sessions leave tombstones, and one scan skips only a limited number of them.
    @Test func aPasswordChangeEndsSessionsAfterManyTombstones() async throws {
        let user = try await fixture.user("amelie").record.id
        let early = try await fixture.session("amelie")
        for _ in 0..<5 {
            let ended = try await fixture.services.ids.mint(1_000).map { DomainKey.session(SessionID($0), of: user) }
            let database = fixture.services.database
            _ = try await database.transact { txn in for key in ended { txn.put(UsernameEntry(user), at: key) } }
            _ = try await database.transact { txn in for key in ended { txn.delete(key) } }
        }
        let late = try await fixture.session("amelie")
        let username = try require(Username("amelie"))
        let candidate = try require(try await accounts.loginCandidate(named: username))
        _ = try await accounts.changePassword(candidate, to: "another hash", keeping: nil)
        await expectOver(early.refreshToken)
        await expectOver(late.refreshToken)
    }

    @Test func tombstonesDoNotStallRevocationGarbageCollection() async throws {
        let user = try await fixture.user("amelie").record.id
        let log = RevocationLog(fixture.services.database)
        for count in [800, 800, 5] {
            let ids = try await fixture.services.ids.mint(count)
            _ = try await fixture.services.database.transact { txn in
                for id in ids { try await RevocationLog.append(.session(SessionID(id), of: user), txn) }
            }
            fixture.model.advance(by: .seconds(30))
            let (noted, upTo) = try await log.entries(since: nil)
            expectEqual(noted.count, count)
            while try await log.sweep(before: upTo) {}
            expect(try await log.entries(since: nil).revocations.isEmpty)
        }
    }
}
