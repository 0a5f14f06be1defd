import APIGiving
import APIPageFramework
import APISiteServices

/// What a donor's pages show besides the sums and the gifts.
struct DonorProfileView: Sendable {
    /// The change that has led to the page.
    enum Outcome: String {
        case merged, separated, moved

        var text: String {
            switch self {
            case .merged: "The donors are merged."
            case .separated: "They are kept as separate donors."
            case .moved: "The gift is moved."
            }
        }
    }

    let isErased: Bool
    /// Whether email to the donor's address has bounced.
    let isBounced: Bool
    let consentDay: String?
    let merged: [DonorCard]
    let similar: [DonorCard]
    let series: [ReceivedRecurringRow]
    let outcome: String?

    init(_ profile: DonorProfile, _ visit: DonorsVisit, outcome: String? = nil) {
        let donor = profile.summary.whole
        isErased = donor.name == nil
        isBounced = profile.isBounced
        // After the donor has unsubscribed, `consentAt` is the date of a consent that no longer holds.
        let isCurrent = profile.summary.donor.allowsContact == donor.details.allowsContact
        consentDay =
            isCurrent ? donor.consentAt.map { DonorsText.day(NamedTimeZone(storedOrUTC: nil).date(at: $0)) } : nil
        merged = donor.records.dropFirst().map { DonorCard($0.id, $0.details, visit) }
        similar = profile.duplicates.map { DonorCard($0, visit) }
        series = profile.recurringGifts.map { ReceivedRecurringRow($0, visit) }
        self.outcome = outcome.flatMap(Outcome.init)?.text
    }
}

/// Enough of a donor to tell them from a namesake. See the partial `donor-card`.
struct DonorCard: Sendable {
    let id: String
    let link: String
    let name: String
    let email: String?
    let postal: String?
    private(set) var reason: String?

    init(_ id: DonorID, _ details: ContactDetails, _ visit: DonorsVisit) {
        self.id = id.description
        link = "\(visit.root)/donors/\(id)"
        name = details.name.isEmpty ? ReceivedGift.erasedDonorText : details.name
        email = details.email
        postal = details.address?.split(whereSeparator: \.isNewline).joined(separator: ", ")
    }

    init(_ duplicate: DonorDuplicate, _ visit: DonorsVisit) {
        self.init(duplicate.other.id, duplicate.other.details, visit)
        let names: [DonorTrait: String] = [.email: "email address", .name: "name", .address: "postal address"]
        let same = duplicate.traits.compactMap { names[$0] }
        reason = same.isEmpty ? "Similar name" : "Same " + same.joined(separator: " and ")
    }
}
