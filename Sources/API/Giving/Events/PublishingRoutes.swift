package import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import NIOCore

/// Routes that list and publish drafts, move an event to another organization, and serve its picture and QR code.
struct PublishingRoutes: SimpleRouteGroup {
    static let title = "Publishing"
    static let about = """
        An event that is created with `draft: true` is visible to its organizers and admins only, and accepts no \
        donations or reservations until it is published. An event with a `slug` is also at `/c/{slug}`, and every \
        public event can be embedded from `/embed/causes/{id}`.
        """
    static let problems = [inUse]

    private static let inUse = ProblemKind(
        "event-in-use",
        409,
        "The event has records that tie it to its organization."
    )

    private static let size = QueryParameter(
        "size",
        .choice(EventPicture.Size.self),
        "At most 1,600 pixels a side for `large`, the default, and 720 for `small`."
    )

    let platform: Platform
    private var events: Events { platform.events }
    private var site: String { platform.site }

    var routes: [Route] { [drafts, publish, move, upload, download, removal, code] }

    private var drafts: Route {
        Route(
            .get("/v1/organizations/{id}/drafts"),
            "Lists an organization's drafts, newest first.",
            details: "For a user's own drafts, pass the user's ID. A page may be empty and still have a `nextCursor`.",
            for: .users(foreign: 403),
            reply: .page(EventSchemas.event.found())
        ) { call in
            try await events.drafts(of: call.id("id"), call.page, for: call.user())
        }
    }

    private var publish: Route {
        Route(
            .publishEvent,
            "Publishes a draft.",
            details: "If it never had a slug, Gala tries to derive one from its name. Publishing is idempotent.",
            for: .users(foreign: 403),
            key: .optional,
            reply: .recorded(EventSchemas.event, statuses: [200]),
            problems: [.illegalTransition]
        ) { call in
            try await events.publish(call.id("event"), by: call.user(), once: call.key) { event in
                EventSchemas.event.recorded(RecordResponse(event), status: 200)
            }
        }
    }

    private var move: Route {
        Route(
            .put("/v1/events/{event}/organization"),
            "Moves an event to another organization.",
            details: """
                The caller must own its present organization and manage the new one. The event must have no gifts, \
                recurring gifts, ticket orders, waitlist, imports, meetings or messages that are being sent.
                """,
            for: .users(foreign: 403),
            body: Self.organization,
            reply: .stored(EventSchemas.event.found()),
            problems: [Self.inUse, .organizationHidden]
        ) { call in
            try await events.move(call.id("event"), to: call.body, by: call.user())
        }
    }

    @Sendable private static func organization(_ body: inout Body) -> OrganizationID {
        body.required("organizationId", .id())
    }

    private var upload: Route {
        let body = Operation.BodyDescription(bytesLimit: PictureConverter.bytesLimit, mediaType: "image/jpeg") {
            (.string(), .string("@photo.jpg"))
        }
        return Route(
            .put("/v1/events/{event}/picture"),
            "Sets an event's picture.",
            details: """
                The body is a JPEG, PNG or WebP file of at most \(PictureConverter.pixelsLimit / 1_000_000) megapixels. \
                It is turned upright, scaled down and stripped of its metadata. The original is not kept.
                """,
            for: .users(foreign: 403),
            largeBody: body,
            bytesLimit: Self.bytesLimit,
            reply: .stored(EventSchemas.event.found()),
            problems: [.illegalTransition, .storageQuotaExceeded]
        ) { call in
            let event: EventID = try call.id("event")
            let user: UserID = try call.user()
            try await events.requireMaySetPicture(of: event, by: user)
            let picture = try await PictureConverter.shared.cover(call.body.bytes[...])
            return try await events.setPicture(picture, of: event, by: user)
        }
    }

    @Sendable private static func bytesLimit(_ call: Call<Void>) -> Int { PictureConverter.bytesLimit }

    private var download: Route {
        let image = ResponseDescription(status: 200, about: "The picture.", schema: .string(), mediaType: "image/jpeg")
        return Route(
            .get("/v1/events/{event}/picture"),
            "Returns an event's picture.",
            for: .optional,
            query: [Self.size],
            reply: Reply<[UInt8]>([image]) { bytes, context in
                Response(
                    status: .ok,
                    headers: [.contentType: "image/jpeg", .cacheControl: "private, no-cache"],
                    body: try .counted(ByteBuffer(bytes: bytes), against: context.budget)
                )
            }
        ) { call in
            let size = try call.parameter(Self.size) ?? .large
            let event = try await events.event(call.id("event"), visibleTo: try? call.actor())
            return try await events.picture(size, of: event.record)
        }
    }

    private var removal: Route {
        Route(
            .delete("/v1/events/{event}/picture"),
            "Removes an event's picture, if it has one.",
            for: .users(foreign: 403),
            reply: .nothing
        ) { call in
            _ = try await events.setPicture(nil, of: call.id("event"), by: call.user())
        }
    }

    private var code: Route {
        Route(
            .get("/v1/events/{event}/qr"),
            "Returns a QR code of an event's public URL.",
            for: .optional,
            reply: .qrCode
        ) { call in
            QRCode(site + (try await events.event(call.id("event"), visibleTo: try? call.actor()).record.sharedPath))
        }
    }
}

extension EventPicture.Size: NamedCase {
    package var name: String { rawValue }
}

extension Endpoint {
    package static let publishEvent = Endpoint.post("/v1/events/{event}/publish")
}
