import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct PersonalBookErasureTests {
    @Test func anOfflineGiftLosesTheDescriptionOfItsBenefit() async throws {
        try await TreasurerScene.run { scene in
            func isStored() -> Bool {
                scene.server.backend.contents.contains { item in
                    guard case .bytes(let bytes) = item.entry.content else { return false }
                    return bytes.firstRange(of: Array("Dinner with Dora".utf8)) != nil
                }
            }
            let event = try await scene.create("/v1/events", #"{"name": "Mine", "currency": "USD"}"#, as: scene.dora)
            let gift = """
                {"eventId": "\(event)", "amount": 9000, "date": "2031-03-05", "method": "cash", \
                "benefit": "Dinner with Dora", "valueReceived": 4000}
                """
            try await scene.create("/v1/organizations/\(scene.dora.id)/offline-gifts", gift, as: scene.dora)
            expect(isStored())
            try await expectComparison(scene.client.send(.delete, "/v1/users/\(scene.dora.id)").status, <, 300)
            try await scene.runDelayedJobs()
            expect(!isStored())
        }
    }
}
