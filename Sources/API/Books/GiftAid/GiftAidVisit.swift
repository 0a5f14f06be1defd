import APIPageFramework
import APISiteServices

/// A request for a Gift Aid page of the organization in the path. Creating it admits managers, owners and
/// admins, but each method of ``giftAid`` refuses an admin who is not a manager or an owner.
package struct GiftAidVisit: Sendable {
    package static let path = "/organizations/{organization}/gift-aid"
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
}
