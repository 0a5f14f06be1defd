import DomainAccounts
package import DomainCore
package import KVStore

/// Export and erasure steps for what other capabilities store with a user's personal events. Each page is one event.
extension PersonalDataPart {
    package static func exportPersonalEvents(
        _ name: String,
        _ rows: @escaping @Sendable (EventID, Snapshot) async throws -> [ExportValue]
    ) -> Self {
        .export(name) { context in
            let request = PageRequest(limit: 1, after: context.page.after)
            let page = try await context.snapshot.events(of: [.personal(context.user)], request)
            guard let event = page.items.first else { return ([], page.next) }
            return (try await rows(event.record.id, context.snapshot), page.next)
        }
    }

    package static func eachPersonalEvent(
        _ name: String,
        _ visit: @escaping @Sendable (EventID, inout ErasureContext) async throws -> Void
    ) -> Self {
        .step(name) { context in
            let request = PageRequest(limit: 1, after: context.cursor)
            let page = try await context.snapshot.events(of: [.personal(context.user)], request)
            for event in page.items { try await visit(event.record.id, &context) }
            return page.next
        }
    }
}
