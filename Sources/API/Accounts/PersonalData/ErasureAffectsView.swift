import APIGiving
import APIPageFramework
import APISiteServices

/// The donors and recurring gifts that the erasure of a user would affect, for the partial `erasure-affects`.
struct ErasureAffectsView: Sendable {
    struct Donor: Sendable {
        let name: String
        let organization: String
    }

    struct Gift: Sendable {
        let amount: String
        let often: String
        let guestName: String?
    }

    let donors: [Donor]
    let endingGifts: [Gift]
    let isPartial: Bool

    init(_ preview: DonorData.UserErasurePreview) {
        isPartial = preview.isPartial
        donors = preview.donors.map { Donor(name: $0.name, organization: $0.organization) }
        endingGifts = preview.endingGifts.map {
            Gift(amount: MoneyText.short($0.money), often: $0.interval.words, guestName: $0.guestName)
        }
    }
}
