import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// The organizer's live dashboard. `lookup.event` refuses anybody but the event's organizers.
struct DashboardPages: OrganizerPageGroup {
    /// The polling interval for sales and check-ins. Gifts and their refunds end the wait at once.
    private static let pollInterval = Duration.seconds(4)
    /// The lifetime of a stream. The browser then reconnects, which rechecks its session.
    private static let maxStreamDuration = Duration.minutes(15)

    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        [
            PageRoute("/organize/{event}", for: .users) { call in
                let event = try await lookup.event(call).record
                let dashboard = Dashboard(lookup, event, for: try call.user())
                return .page(
                    "dashboard",
                    try await dashboard.view(),
                    title: event.details.name + ": overview",
                    feed: "/organize/\(event.id)/live"
                )
            },
            PageRoute("/organize/{event}/live", for: .users, show: live),
        ]
    }

    /// Streams the rendered sections as they change. A reconnecting browser first gets all of them, so it misses
    /// nothing.
    @Sendable private func live(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let user = try call.user()
        let dashboard = Dashboard(lookup, event, for: user)
        let causes = lookup.platform.causes
        return .feed(
            Feed { client in
                var sent: [String: String] = [:]
                let clock = ContinuousClock()
                let end = clock.now + Self.maxStreamDuration
                while !Task.isCancelled, clock.now < end {
                    let parts = try await dashboard.parts()
                    // The role may have ended, or the event moved to another organization, since the feed began.
                    guard try await causes.viewer(of: event.id, user) == .organizer else { return }
                    let texts = [
                        "figures": PageTemplates.render("dashboard-figures", parts.figures),
                        "sales": PageTemplates.render("dashboard-sales", parts.sales),
                        "latest": PageTemplates.render("dashboard-latest", parts.latest),
                    ]
                    for (name, text) in texts.sorted(by: { $0.key < $1.key }) where sent[name] != text {
                        try client.send(text, as: .text, id: "\(parts.at.rawValue)", event: name)
                    }
                    sent = texts
                    try await client.pace()
                    _ = try await causes.changes(of: event.id, after: parts.at, wait: Self.pollInterval)
                }
            }
        )
    }
}
