internal import KVStore

/// The personal data in the tables that belong to no capability.
package enum CorePersonalData {
    package static let parts: [PersonalDataPart] = [
        .export("storedResponses", storedResponses),
        .delete(under: Table.requests.rows(of:)),
        .delete(under: Table.outbox.rows(of:)),
    ]

    @Sendable private static func storedResponses(_ context: ExportContext) async throws -> ([ExportValue], [UInt8]?) {
        let page = try await context.snapshot.entries(under: Table.requests.rows(of: context.user), context.page)
        let rows = try page.items.map { item -> ExportValue in
            let stored = try Stored<RequestRecord>(item.entry, at: item.key)
            var key = try KeyReader(item.key)
            _ = try key.number()
            let (route, idempotencyKey) = (try key.text(), try key.text())
            let response: String? =
                switch stored.record.progress {
                // A result may hold other people's data, which the user may no longer read. Their own is in other sections.
                case .begun, .concluded(.answered): nil
                case .concluded(.refused(let error)): error.detail
                }
            return [
                "route": .text(route), "idempotencyKey": .text(idempotencyKey), "response": .init(response),
                "createdAt": .init(stored.version.instant),
            ]
        }
        return (rows, page.next)
    }
}
