import APIRequestHandling
import APISharedServices
import HTTPTypes
import Hummingbird
import KVService
import KVStore

/// The export, import and revert of a namespace's keys. Each request handles one page. Admins may call these routes,
/// and API keys with the scope that is passed to `scoped`.
extension NamespaceRoutes {
    private static let bodyBytesLimit = 2 << 20
    private static let changes = KeySchemas.required(
        "changes",
        .list(
            of: .object(
                KeySchemas.keyMembers + [
                    KeySchemas.required("action", .choice(KeyTransfer.Action.allCases.map(\.rawValue)))
                ]
            )
            .named("KeyChange")
        ).described("The keys that differed. Those with a lease or a TTL are skipped.")
    )
    private static let ttl = Schema.integer(ServiceLimits.keySeconds)
    private static let expiringItem = Schema.object(
        KeySchemas.keyMembers + [
            KeySchemas.required("value", KeySchemas.base64), KeySchemas.required("version", .string()),
            KeySchemas.required("ttlSeconds", ttl),
        ]
    )

    var transferRoutes: [Route] {
        var export = KeyValueOperations.list(
            Self.root + "/export",
            KeySchemas.page(
                KeySchemas.required("at", .string()),
                KeySchemas.required(
                    "expiring",
                    .list(of: Self.expiringItem).described("The keys with a TTL, and what is left of it.")
                ),
                KeySchemas.required("omitted", .integer(0...1_000).described("The number of keys with a lease."))
            ),
            summary: "Lists the keys without a lease, for an import."
        )
        export.query = KeyQuery.rangeParameters
        var load = Operation(
            .post(Self.root + "/imports"),
            "Writes exported keys, as new versions.",
            details: "It is not atomic, but can be repeated. Counters stay counters.",
            for: .admins,
            responses: [
                ResponseDescription(status: 200, about: "The keys were written.", schema: .object([Self.changes]))
            ]
        )
        load.body = Operation.BodyDescription(bytesLimit: Self.bodyBytesLimit) {
            let members = [
                KeySchemas.required("value", KeySchemas.base64), KeySchemas.optional("version", .string()),
                KeySchemas.counter, KeySchemas.optional("ttlSeconds", Self.ttl),
            ]
            let items = Schema.list(
                of: .object(KeySchemas.keyMembers + members, isClosed: true),
                0...ServiceLimits.transferKeys
            )
            let example = KeySchemas.object(["key": .string("config/mode"), "value": .string("b24=")])
            return (
                .object([KeySchemas.required("items", items)], isClosed: true),
                KeySchemas.object(["items": .array([example])])
            )
        }
        let result = Schema.object([
            Self.changes, KeySchemas.required("nextCursor", .string().orNull), KeySchemas.required("at", .string()),
            KeySchemas.required("readAt", .string().described("The timestamp at which the present was read.")),
        ])
        var revert = Operation(
            .post(Self.root + "/reverts"),
            "Returns a page of a range to its state at a past time.",
            details: """
                It writes new versions and is not atomic. Repeat it with `cursor` until `nextCursor` is null. An API \
                key needs the scope `read` as well as `write`.
                """,
            for: .admins,
            responses: [ResponseDescription(status: 200, about: "The page was reverted or previewed.", schema: result)]
        )
        revert.body = Operation.BodyDescription(bytesLimit: 64 << 10) {
            let members = [
                KeySchemas.required(
                    "at",
                    .string().described("An RFC 3339 time or a timestamp within the retained history.")
                ),
                KeySchemas.optional("preview", Schema.flag.described("Reports the changes without making them.")),
                KeySchemas.optional("cursor", .string()),
                KeySchemas.optional(
                    "previewedAt",
                    .string().described("The preview's first `readAt`. Keys that have changed since are refused.")
                ),
            ]
            let example = KeySchemas.object([
                "at": .string("2027-05-01T09:00:00Z"), "prefix": .string("config/"), "preview": .bool(true),
            ])
            return (.object(members + KeySchemas.rangeMembers, isClosed: true), example)
        }
        let refusals = ProblemKind.of(.quotaExceeded, .conflict)
        return [
            scoped(route(export, self.export), .read, problems: [.recentLoginNeeded]),
            scoped(route(load, self.load), .write, problems: refusals),
            scoped(route(revert, self.revert), .write, problems: refusals + [.snapshotTooOld]),
        ]
    }

    private func export(_ request: Request, _ context: APIContext, _ view: NamespaceView) async throws -> Response {
        let range = try KeyQuery(request)
        let cursor = try range.cursor
        let at = if let timestamp = cursor?.timestamp { timestamp } else { try await timestamps.timestamp(range.query) }
        let page = try await sessions.perform(.namespaceExport, of: view.namespace.name, context) {
            try await view.export(range.selection, at: at, cursor: cursor?.key, limit: range.limit)
        }
        return try KeyValuePageResponse(page).response(in: view.budget)
    }

    private func load(_ request: Request, _ context: APIContext, _ view: NamespaceView) async throws -> Response {
        let held = try await view.bodies.read(request, limitBytes: view.keys.maxBodyBytes)
        defer { withExtendedLifetime(held.reservation) {} }
        var members = try BodyMembers(of: request, held.buffer)
        var items: [(key: [UInt8], content: StoredEntry.Content)] = []
        var ttls: [[UInt8]: Int64] = [:]
        for (index, value) in try members.array("items").enumerated() {
            var element = try members.element(value, of: "items", at: index)
            items.append((try element.key(), try Self.content(&element, maxBytes: view.maxValueBytes)))
            ttls[items[index].key] = try element.integer("ttlSeconds", in: ServiceLimits.keySeconds)
            if case .counter = items[index].content, ttls[items[index].key] != nil {
                throw Problem.invalid(pointer: element.pointer("ttlSeconds"), "must be absent for a counter")
            }
            // An exported item has its version, which is accepted and ignored.
            _ = try element.timestamp("version")
            try element.end()
        }
        try members.end()
        return Self.response(try await inBody { try await view.import(items, ttlSeconds: ttls) })
    }

    private static func content(_ element: inout BodyMembers, maxBytes: Int) throws(Problem) -> StoredEntry.Content {
        guard let value = try element.base64("value"), value.count <= maxBytes else {
            throw .invalid(
                pointer: element.pointer("value"),
                "must be at most \(maxBytes) bytes in base64"
            )
        }
        guard try element.flag("counter") else { return .bytes(value) }
        guard let sum = Int64(String(decoding: value, as: UTF8.self)) else {
            throw .invalid(pointer: element.pointer("value"), "must be the decimal text of a counter, in base64")
        }
        return .counter(sum)
    }

    /// Also deletes the keys that were created after the requested time, except those with a lease or a TTL.
    private func revert(_ request: Request, _ context: APIContext, _ view: NamespaceView) async throws -> Response {
        // An API key needs `read` besides `write`, because the response names keys and the request copies values.
        guard context.caller?.key?.scopes.contains(.read) != false else { throw Problem.forbidden }
        var members = try BodyMembers(of: request, try await view.bodies.read(request, limitBytes: 64 << 10).buffer)
        let time = try members.string("at", bytes: 1...64)
        let isPreview = try members.flag("preview")
        let previewedAt = try members.timestamp("previewedAt")
        let selection = members.hasRange ? try members.selection() : KeySelection()
        let cursorText = try members.optionalString("cursor", bytes: 1...(8 << 10))
        try members.end()
        let cursor: PageCursor?
        let at: Timestamp
        do {
            cursor = try cursorText.map { try PageCursor($0, prefix: selection.prefix ?? []) }
            at = if let timestamp = cursor?.timestamp { timestamp } else { try await timestamps.timestamp(time) }
        } catch let problem as Problem {
            guard let fault = problem.faults.first, case .parameter(let name) = fault.place else { throw problem }
            throw Problem.invalid(pointer: "/\(name)", fault.detail)
        }
        let page = try await inBody {
            try await view.revert(
                selection,
                to: at,
                cursor: cursor?.key,
                isPreview: isPreview,
                previewedAt: previewedAt
            )
        }
        let next = page.next.map { PageCursor(key: $0, timestamp: at).text }
        let times: JSON.Members = [("at", .timestamp(at)), ("readAt", .timestamp(page.readAt))]
        return Self.response(page.transfers, [("nextCursor", .optional(next))] + times)
    }

    private static func response(_ transfers: [KeyTransfer], _ more: JSON.Members = []) -> Response {
        let changes = transfers.map { JSON.object([JSON.key($0.key), ("action", .string($0.action.rawValue))]) }
        return .json(.object([("changes", .array(changes))] + more), headers: [.cacheControl: "no-store"])
    }
}
