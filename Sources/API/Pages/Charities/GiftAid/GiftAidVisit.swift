internal import APIKit
internal import APIRoutes
internal import Domain

/// A manager's visit to the Gift Aid pages of the organization in the path.
struct GiftAidVisit: Sendable {
    static let path = "/organizations/{organization}/gift-aid"
    static let pageSize = 50

    private let organization: OrganizationVisit
    let giftAid: GiftAid

    init(_ call: PageCall, _ platform: Platform) async throws {
        organization = try await OrganizationVisit(call, as: .manager, platform)
        giftAid = GiftAid(of: organization.id, for: try call.user(), platform.services)
    }

    var root: String { organization.home + "/gift-aid" }

    func day(at time: Instant) -> CalendarDate {
        NamedTimeZone(storedOrUTC: organization.identity?.profile.timeZone).date(at: time)
    }

    enum Section: String, CaseIterable {
        case claims = "Claims"
        case declarations = "Declarations"
        case exclusions = "Excluded gifts"
    }

    /// The view of the partial `gift-aid-head`, whose field is `aid`.
    struct Head: Sendable {
        let head: OrganizationVisit.Head
        let root: String
        let sections: [OrganizerNav.Item]
    }

    func head(_ current: Section) -> Head {
        let sections = Section.allCases.map {
            OrganizerNav.Item(
                address: $0 == .claims ? root : "\(root)/\($0)",
                text: $0.rawValue,
                isCurrent: $0 == current
            )
        }
        return Head(head: organization.head(.giftAid), root: root, sections: sections)
    }
}
