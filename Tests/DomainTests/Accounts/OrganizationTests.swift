import Domain
import KVStore
import TestAssertions
import Testing

@Suite struct OrganizationTests {
    private let fixture = TestDomain()
    private var organizations: Organizations { fixture.organizations }

    private func expect(_ code: String, _ body: () async throws -> Void) async {
        do {
            try await body()
            Issue.record("the request succeeded")
        } catch { expectEqual((error as? DomainError)?.code, code) }
    }

    @Test func theCreatorOwnsAnOrganization() async throws {
        let owner = try await fixture.user("olga").actor
        let guest = try await fixture.user("gus").actor
        let made = try await fixture.organization("Clean Water", owner)
        let id = made.record.id
        try await expectEqual(organizations.organization(id, guest).record, made.record)
        let members = try await organizations.members(of: id, PageRequest(), owner)
        expectEqual(members.items.map(\.record.role), [.owner])
        await expect("forbidden") { _ = try await organizations.members(of: id, PageRequest(), guest) }
        try await expectEqual(organizations.memberships(of: owner.user, PageRequest()).items.count, 1)
    }

    @Test func onlyOwnersManageMembers() async throws {
        let owner = try await fixture.user("olga").actor
        let manager = try await fixture.user("mona").actor
        let guest = try await fixture.user("gus").actor
        let id = try await fixture.organization("Clean Water", owner).record.id
        _ = try await organizations.setRole(.manager, of: manager.user, in: id, owner)
        await expect("forbidden") { _ = try await organizations.setRole(.member, of: guest.user, in: id, manager) }
        await expect("forbidden") { try await organizations.remove(owner.user, from: id, manager) }
        await expect("unknown-user") { _ = try await organizations.setRole(.member, of: UserID(7), in: id, owner) }
        _ = try await organizations.setRole(.owner, of: manager.user, in: id, owner)
        _ = try await organizations.setRole(.member, of: owner.user, in: id, manager)
        await expect("forbidden") { _ = try await organizations.setRole(.owner, of: owner.user, in: id, owner) }
        try await organizations.remove(owner.user, from: id, owner)
        expectEmpty(try await organizations.memberships(of: owner.user, PageRequest()).items)
    }

    @Test func theLastOwnerCannotLeave() async throws {
        let one = try await fixture.user("olga").actor
        let other = try await fixture.user("otto").actor
        let id = try await fixture.organization("Clean Water", one).record.id
        await expect("last-owner") { try await organizations.remove(one.user, from: id, one) }
        await expect("last-owner") { _ = try await organizations.setRole(.member, of: one.user, in: id, one) }
        _ = try await organizations.setRole(.manager, of: other.user, in: id, one)
        await expect("last-owner") { try await organizations.remove(one.user, from: id, one) }
        _ = try await organizations.setRole(.owner, of: other.user, in: id, one)
        // An owner who has neither accepted nor acted could still decline.
        await expect("last-owner") { try await organizations.remove(one.user, from: id, one) }
        await expect("last-owner") { _ = try await organizations.setRole(.manager, of: one.user, in: id, one) }
        _ = try await organizations.setRole(.owner, of: one.user, in: id, other)
        // Both leave at the same time: one of them stays.
        await withTaskGroup(of: Void.self) { group in
            for actor in [one, other] {
                group.addTask { try? await organizations.remove(actor.user, from: id, actor) }
            }
        }
        let admin = Actor(user: UserID(1), roles: .admin)
        let members = try await organizations.members(of: id, PageRequest(), admin)
        expectEqual(members.items.map(\.record.role), [.owner])
    }

    @Test func personalOrganizationsAreHiddenFromOtherUsers() async throws {
        let one = try await fixture.user("olga").actor
        let other = try await fixture.user("otto").actor
        let id = OrganizationID.personal(one.user)
        try await expectEqual(organizations.organization(id, one).record.name, "olga")
        await expect("not-found") { _ = try await organizations.organization(id, other) }
        let snapshot = try await fixture.services.database.snapshot()
        try await expectEqual(organizations.role(of: one.user, in: id, snapshot), .owner)
        try await expectNil(organizations.role(of: other.user, in: id, snapshot))
    }

    @Test func renamingRequiresTheCurrentVersion() async throws {
        let owner = try await fixture.user("olga").actor
        let made = try await fixture.organization("Clean Water", owner)
        let id = made.record.id
        let renamed = try await organizations.rename(id, to: "Cleaner Water", ifVersion: made.version, owner)
        expectEqual(renamed.record.name, "Cleaner Water")
        await expect("precondition-failed") {
            _ = try await organizations.rename(id, to: "Cleanest", ifVersion: made.version, owner)
        }
        await expect("invalid") { _ = try await organizations.rename(id, to: "", ifVersion: made.version, owner) }
    }
}
