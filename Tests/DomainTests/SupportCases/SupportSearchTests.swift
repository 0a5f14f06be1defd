import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainSupport

@Suite struct SupportSearchTests {
    @Test(arguments: [false, true]) func everyPartOfACaseIsSearched(isMigrated: Bool) async throws {
        let world = try await SupportFixture()
        let found = try await world.open("Benefizkonzert", "My receipt")
        try await world.open("Other", "My receipt", by: .mail("zoe@example.org"))
        for _ in 0..<101 { try await world.say("Well?", in: found) }
        try await world.say("Café", in: found)
        try await world.note("fraud", in: found)
        for category in ["Payouts", "Refunds"] { try await world.edit(found) { $0.category = category } }
        if isMigrated { try await world.rebuildIndexes() }
        for words in ["konzert", "CAFE", "refund", "anna", "fraud", "joanna rece café benefiz fraud"] {
            try await expectEqual(world.search(words), ["Benefizkonzert"], "\(words)")
        }
        try await expectEqual(world.search("receipt"), ["Other", "Benefizkonzert"])
        try await expectEqual(world.search("zoe@example.org"), ["Other"])
        for words in ["payouts", "zoe café", "raud"] { try await expectEqual(world.search(words), []) }
        try await expectEqual(world.search("receipt cafe", as: world.jo), ["Benefizkonzert"])
        try await expectEqual(world.search("fraud", as: world.jo), [])
        try await expectEqual(world.breaches(), [])
    }

    @Test func aNoteInAnAgentsOwnCaseChangesNoCursor() async throws {
        let world = try await SupportFixture()
        let own = try await world.open("Own")
        try await world.open("fraud", by: .chat("x"))
        try await world.note("fraud", in: own)
        var filter = SupportCaseFilter()
        filter.words = "fraud"
        let page = try await world.cases.list(
            filter,
            for: Actor(user: world.jo.user, roles: .agent),
            PageRequest(limit: 1)
        )
        expectEqual(page.items.map(\.record.subject), ["fraud"])
        expectNil(page.next)
    }

    @Test(arguments: [false, true]) func targetsAreFoundByTheMessagesOfMergedCases(isMigrated: Bool) async throws {
        let world = try await SupportFixture()
        let a = try await world.open("A")
        let b = try await world.open("B", "banana")
        let c = try await world.open("C", "cherry")
        for _ in 0..<SupportIndexer.pageSize { try await world.say("Well?", in: a) }
        try await world.say("apple", in: a)
        try await world.merge(a, into: b)
        try await world.merge(b, into: c)
        if isMigrated { try await world.rebuildIndexes() }
        for _ in 0..<2 {
            try await expectEqual(world.search("apple"), ["C", "B", "A"])
            try await expectEqual(world.search("apple banana cherry"), ["C"])
            try await expectEqual(world.breaches(), [])
            try await world.runJobs()
        }
        let ofEmptyDesk = try await SupportFixture().cost(results: 0) { $0.words = "nowhere" }
        try await expectEqual(world.cost(results: 0) { $0.words = "nowhere" }, ofEmptyDesk)
    }

    @Test func aRenamedRequesterIsFoundByTheNewName() async throws {
        let world = try await SupportFixture()
        for _ in 0...SupportIndexer.pageSize { try await world.open("A") }
        let accounts = Accounts(world.registry.services, secrets: SeededSecrets(), capabilities: Capabilities.all)
        let username = try require(Username("joanna"))
        let user = try require(try await accounts.user(named: username))
        _ = try await accounts.update(user.record.id, ifVersion: user.version) { $0.name = "Jo Marsh" }
        try await world.runJobs()
        try await expectEqual(world.search("marsh").count, SupportIndexer.pageSize + 1)
        try await expectEqual(world.breaches(), [])
    }

    @Test(arguments: [false, true]) func erasureLeavesNoWord(isMergeIndexed: Bool) async throws {
        let world = try await SupportFixture()
        let a = try await world.open("insolvency", "diagnosis")
        let b = try await world.open("B")
        try await world.note("gambling", in: a)
        try await world.merge(a, into: b)
        if isMergeIndexed { try await world.runJobs() }
        let words = ["insolvency", "diagnosis", "gambling", "joanna"]
        func stored() -> [String] {
            let rows = world.model.contents.map { row in
                if case .bytes(let bytes) = row.entry.content { row.key + bytes } else { row.key }
            }
            return words.filter { word in rows.contains { $0.firstRange(of: Array(word.utf8)) != nil } }
        }
        expectEqual(stored(), words)
        let personalData = world.registry[PersonalData.self]
        _ = try await personalData.beginErasure(of: world.jo.user, by: world.jo.user)
        while try await !personalData.continueErasure(of: world.jo.user) {}
        try await world.runJobs()
        expectEqual(stored(), [])
        try await expectEqual(world.breaches(), [])
    }

    @Test(arguments: [SearchTerms.maxEntries, 3_000]) func aLongMessageIsFoundByItsLastWord(count: Int) async throws {
        let world = try await SupportFixture()
        try await world.open("Long", (1...count).map { "\($0)x" }.joined(separator: " "))
        try await expectEqual(world.search("\(count)x"), ["Long"])
        try await expectEqual(world.search("\(count)y"), [])
    }

    @Test func verificationFindsMissingAndStaleTexts() async throws {
        let world = try await SupportFixture()
        var found = try await world.open("A")
        let subject = SupportSearchText(subjectOf: found)
        _ = try await world.database.transact { try await $0.remove(subject) }
        try await expectEqual(world.breaches(), ["support case \(found.id) lacks a search text"])
        found.subject = "B"
        _ = try await world.database.transact { try await $0.index(SupportSearchText(subjectOf: found)) }
        try await expectEqual(world.breaches(), ["a search text of support case \(found.id) does not match the case"])
    }
}
