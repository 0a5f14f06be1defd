import Domain
import KVStore
import ModelStore

@testable import DomainCharities

extension ModelBackend {
    /// Adds a declaration and a claim, which no release has stored.
    func addGiftAidRecords() async throws {
        let charity = OrganizationID(1)
        let day = CalendarDate(daysSince1970: 20_000)
        let now = estimatedNow.instant
        let declaration = GiftAidDeclaration(
            id: .init(2),
            organization: charity,
            donor: DonorID(3),
            user: UserID(3),
            isVerified: true,
            method: .written,
            charity: "River Homes",
            wording: GiftAidWording.liability,
            declaredDetails: .init(firstName: "A", lastName: "Lee", street: "2", town: "Bath", postalCode: "BA1 1AA"),
            madeOn: day,
            recordedAt: now,
            from: day,
            to: nil
        )
        let claim = GiftAidClaim(
            id: .init(1),
            organization: charity,
            createdAt: now,
            earliestDate: day,
            amount: 100,
            adjusted: 0,
            hasMore: false
        )
        let line = GiftAidLine(4, on: day, under: declaration, from: 0, to: 100)
        _ = try await Database(self).transact { txn in
            try await txn.insert(declaration)
            try await txn.insert(GiftAidSchedule(claim: claim, gifts: [line], adjustments: []))
        }
    }
}
