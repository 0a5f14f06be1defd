import APIPageFramework
import APIRequestHandling
import APISiteServices

/// Serves attachments to signed-in browser sessions whose user may read them.
struct AttachmentPages: PlatformPageGroup {
    private let platform: Platform
    private let budget: MemoryBudget

    init(_ services: PageServices, _ platform: Platform) {
        self.platform = platform
        budget = services.bodies.budget
    }

    var routes: [PageRoute] {
        [
            PageRoute("/files/{attachment}", for: .users) { call in
                let download = try await platform.download(call.id("attachment"), for: call.actor())
                return .other(try download.response(to: call.request, in: budget))
            }
        ]
    }
}
