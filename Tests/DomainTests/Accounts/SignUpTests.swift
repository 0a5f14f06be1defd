import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@Suite struct SignUpTests {
    private let fixture = TestDomain()

    @Test func aNewUserIsFoundByNameAndByID() async throws {
        let new = try await fixture.user("Amelie")
        expectEqual(new.record.roles, .donor)
        try await expectEqual(fixture.accounts.user(new.record.id).record, new.record)
        let found = try require(try await fixture.find("aMELIE"))
        expectEqual(found.record, new.record)
        expectEqual(found.version, new.version)
        try await expectNil(fixture.find("amelia"))
        await expectThrows(DomainError.notFound) { try await fixture.accounts.user(UserID(1)) }
    }

    @Test func oneConcurrentSignUpWinsTheUsername() async throws {
        let outcomes = await withTaskGroup(of: Bool?.self) { group in
            for number in 0..<40 {
                group.addTask {
                    do {
                        _ = try await fixture.user(number % 2 == 0 ? "amelie" : "AMELIE")
                        return true
                    } catch let error as DomainError {
                        return error.code == "username-taken" && error.kind == .conflict ? false : nil
                    } catch { return nil }
                }
            }
            return await group.reduce(into: []) { $0.append($1) }
        }
        expectEqual(outcomes.filter { $0 == true }.count, 1)
        expectEqual(outcomes.filter { $0 == false }.count, 39)
    }

    @Test func aSignUpRecognizesItsOwnUnknownCommit() async throws {
        fixture.model.failures = FailureOdds(unknownWithEffect: 1_000)
        let user = try await fixture.user("amelie")
        try await expectEqual(fixture.find("amelie")?.record, user.record)
    }

    /// Despite lost responses, at most one sign-up is acknowledged, and that user has the name.
    @Test(arguments: 1...20 as ClosedRange<UInt64>)
    func lostResponsesNeverAssignAUsernameTwice(_ seed: UInt64) async throws {
        let fixture = TestDomain(ModelBackend(seed: seed, failures: .each(perMille: 100)))
        var told: [UserID] = []
        for _ in 0..<20 {
            do { told.append(try await fixture.user("amelie").record.id) } catch is TransactionError {
            } catch let error as DomainError { expectEqual(error.code, "username-taken") }
        }
        fixture.model.failures = .none
        fixture.model.settle()
        let holder = try require(try await fixture.find("amelie"))
        expectComparison(told.count, <=, 1)
        if let winner = told.first { expectEqual(holder.record.id, winner) }
    }

    @Test(arguments: 1...300 as ClosedRange<UInt64>)
    func aRejectedSignUpHasNoEffect(_ seed: UInt64) async throws {
        let fixture = TestDomain(ModelBackend(seed: seed, failures: .each(perMille: 400)))
        var isInDoubt = false
        do {
            _ = try await fixture.user("amelie")
            isInDoubt = true
        } catch TransactionError.unknown {
            isInDoubt = true
        } catch {}
        fixture.model.failures = .none
        fixture.model.settle()
        if try await fixture.find("amelie") != nil { expect(isInDoubt) }
    }

    @Test(arguments: ["", "a b", "a/b", "a\0", "é", String(repeating: "a", count: 65)])
    func invalidUsernamesAreRejected(_ text: String) { expectNil(Username(text)) }

    @Test func newUsernamesCannotBeNumeric() {
        for text in ["7", "007", "1152921504606846976", "", "a b"] { expectNil(Username(new: text)) }
        for text in ["a7", "7a", "7.", "+7"] { expect(Username(new: text) != nil) }
        // Existing numeric names stay valid.
        expect(Username("007") != nil)
    }

    @Test func allValidationErrorsAreReportedTogether() async throws {
        let profile = Profile(
            name: " ",
            email: "a@b@c",
            dateOfBirth: CalendarDate("2999-01-01"),
            location: "a\u{7}b"
        )
        let name = try require(Username("amelie"))
        do {
            _ = try await fixture.accounts.signUp(.init(username: name, passwordHash: "", profile: profile))
            Issue.record("it was accepted")
        } catch let error as DomainError {
            expectEqual(error.kind, .invalid)
            expectEqual(error.faults.map(\.pointer), ["/name", "/email", "/location", "/dateOfBirth"])
            expectEqual(error.faults.map(\.code), ["blank-at-end", "no-address", "control-character", "out-of-range"])
        }
        expectEmpty(fixture.model.contents)
    }

    @Test(arguments: [
        ("a@example.org", true), ("a.b+c@x.y.zz", true), ("ä@exämple.org", true), ("a@localhost", true), ("", false),
        ("a", false), ("@b", false), ("a@", false), ("a@b..c", false), ("a@-b.c", false), ("a b@c.d", false),
        ("a@b.c\n", false), ("a@b_c.d", false),
    ])
    func emailAddressesAreValidated(_ email: String, _ isAddress: Bool) async throws {
        let name = try require(Username("amelie"))
        let profile = Profile(name: "A", email: email)
        do {
            _ = try await fixture.accounts.signUp(.init(username: name, passwordHash: "", profile: profile))
            expect(isAddress)
        } catch is DomainError { expect(!isAddress) }
    }

    @Test(arguments: [1, 2, 7])
    func usersAreListedNewestFirstDuringSignUps(_ limit: Int) async throws {
        for number in 0..<25 { _ = try await fixture.user("user\(number)") }
        let admin = Actor(user: UserID(1), roles: .admin)
        var seen: [String] = []
        var place: [UInt8]?
        repeat {
            let page = try await fixture.accounts.users(PageRequest(limit: limit, after: place), admin)
            seen += page.items.map(\.record.username.description)
            place = page.next
            _ = try await fixture.user("late\(seen.count)")
        } while place != nil
        expectEqual(seen, (0..<25).reversed().map { "user\($0)" })
        await expectThrows(DomainError.forbidden) {
            try await fixture.accounts.users(PageRequest(), Actor(user: UserID(1), roles: .agent))
        }
    }

    @Test func anEmptyStoreListsNoUsers() async throws {
        let page = try await TestDomain().accounts.users(PageRequest(), Actor(user: UserID(1), roles: .admin))
        expectEmpty(page.items)
        expectNil(page.next)
    }
}

@Suite struct ProfileTests {
    private let fixture = TestDomain()

    @Test func anUpdateRequiresTheCurrentVersion() async throws {
        let first = try await fixture.user("amelie")
        fixture.model.advance(by: .seconds(1))
        let second = try await fixture.accounts.update(first.record.id, ifVersion: first.version) {
            $0.location = "Reno"
        }
        expectComparison(second.version, >, first.version)
        expectComparison(second.record.updatedAt, >, first.record.updatedAt)
        await expectThrows(DomainError.stale) {
            try await fixture.accounts.update(first.record.id, ifVersion: first.version) { $0.location = nil }
        }
        let now = try await fixture.accounts.user(first.record.id)
        expectEqual(now.record.profile.location, "Reno")
        expectEqual(now.version, second.version)
    }

    @Test func oneConcurrentUpdateOfAVersionSucceeds() async throws {
        let first = try await fixture.user("amelie")
        let changed = await withTaskGroup(of: Bool.self) { group in
            for number in 0..<20 {
                group.addTask {
                    let change = { @Sendable (profile: inout Profile) in profile.name = "name \(number)" }
                    let done = try? await fixture.accounts.update(first.record.id, ifVersion: first.version, change)
                    return done != nil
                }
            }
            return await group.reduce(into: 0) { $0 += $1 ? 1 : 0 }
        }
        expectEqual(changed, 1)
    }
}
