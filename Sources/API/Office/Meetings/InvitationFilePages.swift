import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainMeetings

/// Serves a meeting's files to the holder of an invitation's link.
struct InvitationFilePages: PlatformPageGroup {
    private let platform: Platform
    private let budget: MemoryBudget

    init(_ services: PageServices, _ platform: Platform) {
        self.platform = platform
        budget = services.bodies.budget
    }

    var routes: [PageRoute] {
        [
            PageRoute("/rsvps/{token}/files/{attachment}") { call in
                let owner = AttachmentOwner(
                    .meeting,
                    try await platform.meetings.view(as: call.meetingCaller()).meeting.id
                )
                let download = try await platform.attachments.open(call.id("attachment"), of: owner)
                return .other(try download.response(to: call.request, in: budget))
            }
        ]
    }
}
