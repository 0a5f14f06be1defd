import APIPageFramework
import APIRequestHandling
import APISiteServices

/// Lets users clear the bounce mark, which stops email to an address that the mail server reported as unknown. The
/// button is on the settings page.
struct BouncePages: SimplePageGroup {
    let platform: Platform
    private var bounces: Bounces { platform.notifications.bounces }

    var routes: [PageRoute] {
        [
            PageRoute(sendingTo: "/me/bounce", performing: [.delete("/v1/users/me/bounce")]) { call in
                try await call.repeating { try await bounces.clear(for: call.user()) }
                return ResultView(
                    .lit,
                    tr("We will email you again"),
                    tr("Messages that you missed will not be resent. You can find them in your account."),
                    [.init("/me/settings", tr("Back to your settings"))]
                ).page()
            }
        ]
    }
}
