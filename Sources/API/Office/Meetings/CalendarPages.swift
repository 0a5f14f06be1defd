import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainMeetings
import HTTPTypes
import Hummingbird
import KVStore

/// The downloads of a meeting's calendar file, and the page of a user's feed.
struct CalendarPages: PlatformPageGroup {
    private static let path = "/account/calendar"

    private let calendars: MeetingCalendars
    private let budget: MemoryBudget

    init(_ services: PageServices, _ platform: Platform) {
        calendars = platform.meetingCalendars
        budget = services.bodies.budget
    }

    var routes: [PageRoute] {
        [
            PageRoute("/meetings/{meeting}/calendar.ics", for: .users, show: download),
            PageRoute("/rsvps/{token}/calendar.ics", show: download),
            PageRoute(
                Self.path,
                for: .users,
                performing: [.renewCalendarFeed, .delete("/v1/users/me/calendar")],
                show: showFeed,
                send: changeFeed
            ),
        ]
    }

    @Sendable private func download(_ call: PageCall) async throws -> PageReply {
        .other(try await calendars.file(for: call.meetingCaller()).response(in: budget))
    }

    private struct FeedView {
        struct Feed {
            let url: String
            /// The same URL with the scheme that opens a calendar program.
            let webcal: String
        }

        let subscription: Feed?
        let hasEnded: Bool
        let done: String?
    }

    private static let confirmations = [
        "created": "Your calendar address is ready.",
        "renewed": "This is your new address. The old one no longer works.",
        "removed": "Your calendar address no longer works.",
    ]

    @Sendable private func showFeed(_ call: PageCall) async throws -> PageReply {
        let state = try await calendars.feedState(of: call.user())
        let url: String? = if case .on(let url) = state { url } else { nil }
        let view = FeedView(
            subscription: url.map { FeedView.Feed(url: $0, webcal: "webcal" + $0.drop { $0 != ":" }) },
            hasEnded: state == .ended,
            done: call.query["done"].flatMap { Self.confirmations[$0] }
        )
        return .page("calendar-feed", view, title: "Meetings in your calendar").uncached
    }

    @Sendable private func changeFeed(_ call: PageCall) async throws -> PageReply {
        let user = try call.user()
        let step = call.form.text("step")
        do {
            if step == "remove" {
                try await call.repeating { try await calendars.removeFeed(of: user) }
                return .redirect(Self.path + "?done=removed")
            }
            let key = try call.key(for: .renewCalendarFeed, nil)
            _ = try await call.runIdempotent {
                try await calendars.renewFeed(of: user, once: key, answer: CalendarSchemas.answer)
            }
            return .redirect(Self.path + (step == "renew" ? "?done=renewed" : "?done=created"))
        } catch TransactionError.unknown, TransactionError.noLeader {
            let lead =
                "Check again in a moment to make sure that it is done."
            return ConfirmingView("We are changing your calendar address", lead, call).reply
        }
    }
}
