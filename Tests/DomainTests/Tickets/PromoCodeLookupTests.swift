import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainTickets

@Suite struct PromoCodeLookupTests {
    @Test func storedCodesThatFoldAlikeKeepTheirOwnTerms() async throws {
        let database = Database(ModelBackend())
        let event = EventID(5)
        let stored = ["Maße", "MASSE", "café", "cafè", "cafés", "ΦΙΛΟΣ", "ΦΙΛΟΙ"]
        _ = try await database.transact { txn in
            for text in stored {
                let key = TicketKeys.promoCode(text.lowercased(), of: event)
                txn.put(PromoCode(text, for: event, discount: .percent(1)), at: key)
            }
        }
        let snapshot = try await database.snapshot()
        for text in stored { try await expectEqual(snapshot.promoCode(text, of: event)?.code, text) }
        try await expectEqual(snapshot.promoCode("CAFES", of: event)?.code, "cafés")
        try await expectEqual(snapshot.promoCode("φίλος", of: event)?.code, "ΦΙΛΟΣ")
        for text in ["caf", "mass", "φιλο", "\u{200B}"] {
            try await expectNil(snapshot.promoCode(text, of: event))
        }
        try await expectNil(snapshot.promoCode("cafes", of: EventID(6)))
    }
}
