import APIRequestHandling
import APISharedServices
import HTTPTypes
import Hummingbird
import KVService
import KVStore
import NIOCore
import ServiceLifecycle

/// A watch, as a long poll or as server-sent events.
///
/// A stream reads the next writes only when the client has taken the previous ones, so nothing queues for a slow
/// client. A client that stops reading is disconnected like any other, and resumes from its last event.
extension NamespaceRoutes {
    /// How long an idle watch outlives its API key. Nothing is sent after the revocation is known.
    private static let revocationInterval = Duration.seconds(2)
    private static let progressInterval = Duration.seconds(10)

    var watchRoute: Route {
        let event = Schema.object(
            [KeySchemas.required("type", .choice(["put", "delete"]))] + KeySchemas.keyMembers + [
                KeySchemas.optional("value", KeySchemas.base64), KeySchemas.optional("version", .string()),
                KeySchemas.counter,
            ]
        ).named("WatchEvent")
        let commit = Schema.object([
            KeySchemas.required("timestamp", .string()), KeySchemas.required("events", .list(of: event)),
        ])
        let page = Schema.object([
            KeySchemas.required("items", .list(of: commit.named("WatchCommit"))),
            KeySchemas.required("nextCursor", .string()),
        ])
        var operation = Operation(
            .get(Self.root + "/watch"),
            "Waits for writes to a key or a range.",
            details: """
                Returns every committed write after the cursor once, in commit order, and never splits a transaction. \
                With `Accept: text/event-stream` the response is a stream: a `commit` event for each item, a `progress` \
                event at least every 10 seconds, and an `error` event with a problem before it ends. The `id` of an \
                event is a cursor, and `Last-Event-ID` replaces the parameter.
                """,
            for: .admins,
            responses: [ResponseDescription(status: 200, about: "The next transactions, if any.", schema: page)]
        )
        operation.query =
            KeyQuery.rangeParameters + [
                .init(name: "key", schema: KeySchemas.key, about: "One key, instead of a range."),
                .init(
                    name: "cursor",
                    schema: .string(),
                    about: "A `watchCursor` or `nextCursor`. Without one, the watch begins now."
                ),
                .init(name: "waitSeconds", schema: .integer(0...ServiceLimits.waitSeconds), about: "By default 30."),
            ]
        return scoped(route(operation, watch), .read, problems: ProblemKind.of(.cursorExpired))
    }

    private func watch(_ request: Request, _ context: APIContext, _ view: NamespaceView) async throws -> Response {
        let range = try KeyQuery(request)
        let wait = Duration.seconds(try range.query.int("waitSeconds", in: 0...Int(ServiceLimits.waitSeconds)) ?? 30)
        let cursor = try (request.headers[.lastEventID] ?? range.query.text("cursor")).map { text throws(Problem) in
            guard let cursor = WatchCursor(text) else {
                throw .invalid(parameter: "cursor", "must be the watchCursor of a list, or a cursor of a watch")
            }
            return cursor
        }
        let watch = try await view.watch(selection(range, view.scope), after: cursor)
        guard request.method == .get, request.headers[.accept]?.contains("text/event-stream") == true else {
            let page = try await cancelWhenGracefulShutdown {
                var watch = watch
                return try await next(of: &watch, wait: wait, context)
            }
            return Response(
                status: .ok,
                headers: [.contentType: "application/json", .cacheControl: "no-store"],
                body: try WatchResponse(page, of: view).body
            )
        }
        return Response(
            status: .ok,
            headers: [.contentType: "text/event-stream", .cacheControl: "no-store", .accelBuffering: "no"],
            body: ResponseBody { writer in
                try await stream(watch, of: view, context, to: &writer)
                try await writer.finish(nil)
            }
        )
    }

    private func selection(_ range: KeyQuery, _ scope: KeyScope) throws -> KeySelection {
        guard let key = try range.query.bytes("key") else {
            try scope.check(overlapping: range.selection)
            return range.selection
        }
        guard range.selection == KeySelection(), 1...KeyValueLimits.keyBytes ~= key.count else {
            throw Problem.invalid(
                parameter: "key",
                "must be 1 to \(KeyValueLimits.keyBytes) bytes, and not be given with a range"
            )
        }
        try scope.check(key)
        return KeySelection(key: key)
    }

    /// Waits up to `wait` for the next writes, and returns an empty page if there are none. It throws once the caller's
    /// access token or API key has ended.
    private func next(of watch: inout Watch, wait: Duration, _ context: APIContext) async throws -> WatchPage {
        let deadline = ContinuousClock.now + wait
        var left = wait
        while true {
            let page = try await watch.nextEnvelopes(wait: min(left, Self.revocationInterval))
            if await isRevoked(context) { throw Problem.invalidToken }
            left = deadline - .now
            if !page.commits.isEmpty || left <= .zero || Task.isCancelled { return page }
        }
    }

    @concurrent private func stream(
        _ watch: Watch,
        of view: NamespaceView,
        _ context: APIContext,
        to writer: inout any ResponseBodyWriter
    ) async throws {
        var watch = watch
        // Waits are short, so a shutdown needs no task of its own to end them.
        try await writer.write(Self.event("progress", id: watch.cursor, .object([])))
        var progressAt = ContinuousClock.now + Self.progressInterval
        while !Task.isShuttingDownGracefully, !Task.isCancelled {
            let page: WatchResponse
            do {
                page = try WatchResponse(await next(of: &watch, wait: Self.revocationInterval, context), of: view)
            } catch {
                let problem =
                    error as? Problem ?? (error as? ServiceError)?.problem
                    ?? Problem(KeyValueError(error as? TransactionError ?? .stopping), location: "")
                return try await writer.write(Self.event("error", id: nil, problem.json(requestID: context.requestID)))
            }
            var events = page.events.makeIterator()
            while let part = events.nextPart() {
                try await writer.write(part)
                // So that the next write sees the backpressure, and waits for the client.
                if part.readableBytes >= ResponseBody.partBytes { try await context.awaitEventLoop() }
            }
            if ContinuousClock.now >= progressAt - Self.revocationInterval {
                try await writer.write(Self.event("progress", id: watch.cursor, .object([])))
                progressAt = .now + Self.progressInterval
            }
        }
    }

    private static func event(_ name: String, id: WatchCursor?, _ data: JSON) -> ByteBuffer {
        var text = ByteBuffer(string: (id.map { "id: \($0)\n" } ?? "") + "event: \(name)\ndata: ")
        data.write(into: &text)
        text.writeStaticString("\n\n")
        return text
    }
}
