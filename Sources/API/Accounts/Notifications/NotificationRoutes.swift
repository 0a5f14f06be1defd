import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// `/v1/notifications` and users' notification settings.
struct NotificationRoutes: SimpleRouteGroup {
    static let title = "Notifications"
    static let about = """
        Users choose the channels for each topic: inbox, mail, text message and push. They cannot turn off mail for \
        `account` and `receipts`. A notification produces at most one mail. It is resent only if the mail server's \
        response was lost or an admin asks for it, with the same `Message-ID` and a `Gala-Repeat` header.
        """
    static let problems: [ProblemKind] = []

    let platform: Platform
    private var inbox: Inbox { platform.notifications.inbox }

    private static let kind = QueryParameter("kind", .text(1...64), "Only notifications of this kind.")
    private static let unread = QueryParameter("unread", .flag, "`true`: only unread notifications.")

    var routes: [Route] { ofInbox + ofSettings }

    private var ofInbox: [Route] {
        [
            Route(
                .get("/v1/notifications"),
                "Lists the caller's notifications, newest first.",
                for: .users,
                query: [Self.kind, Self.unread],
                reply: .page(NotificationSchemas.notification)
            ) { call in
                var filter = Inbox.Filter()
                filter.kind = try call.parameter(Self.kind)
                filter.isUnread = try call.parameter(Self.unread) ?? false
                return try await inbox.list(of: call.user(), call.page, filter)
            },
            Route(
                .put("/v1/notifications/read"),
                "Marks everything up to a notification as read.",
                for: .users,
                body: NotificationSchemas.upTo,
                reply: .nothing
            ) { call in
                try await inbox.read(upTo: call.body, by: call.user())
            },
        ]
    }

    private var ofSettings: [Route] {
        [
            Route(
                .get("/v1/users/me/notification-settings"),
                "Returns the caller's notification settings.",
                for: .sessions,
                reply: .versioned(NotificationSchemas.settings) { $0.version }
            ) { call in
                try await inbox.preferences(of: call.user())
            },
            Route(
                .patch("/v1/users/me/notification-settings"),
                "Updates the caller's notification settings.",
                for: .sessions,
                hasVersion: true,
                body: NotificationSchemas.settingsChange,
                reply: .versioned(NotificationSchemas.settings) { $0.version }
            ) { call in
                try await inbox.change(call.body, of: call.user(), ifVersion: call.version)
            },
            Route(
                .post("/v1/users/me/devices"),
                "Registers a device for push messages. Repeating a token returns the same device.",
                details: "A recovery of the account ends its devices, so register the token after each login.",
                for: .sessions,
                body: NotificationSchemas.deviceToken,
                reply: .value(ResponseSchema<UInt64>("Device", [.member("id", .id) { $0 }]), status: .created)
            ) { call in
                try await inbox.addDevice(token: call.body, of: call.user())
            },
            Route(
                .delete("/v1/users/me/devices/{device}"),
                "Unregisters a device.",
                for: .sessions,
                reply: .nothing
            ) { call in
                let device: NotificationID = try call.id("device")
                try await inbox.removeDevice(device.rawValue, of: call.user())
            },
        ]
    }
}

extension Reply {
    /// A value with its version in `ETag`.
    static func versioned(
        _ responseSchema: ResponseSchema<Result>,
        _ version: @escaping @Sendable (Result) -> Timestamp
    ) -> Reply {
        let stored = Reply<Stored<Versioned<Result>>>.stored(responseSchema.of { $0.record.value })
        return Reply(stored.responses) { value, context in
            try stored.response(Stored(Versioned(value), version: version(value)), context)
        }
    }
}

/// Wraps a value that is not a record, so that it can be returned like one.
private struct Versioned<Value: Sendable>: Record {
    let value: Value
    var unknownFields = UnknownFields()

    init(_ value: Value) { self.value = value }

    init(from reader: inout RecordReader) throws(RecordError) { throw RecordError("it is never stored") }

    func write(to writer: inout RecordWriter) {}
}
