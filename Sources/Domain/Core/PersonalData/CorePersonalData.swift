import KVStore

/// The personal data in the tables that belong to no capability.
package enum CorePersonalData {
    package static let parts: [PersonalDataPart] = [
        .export("storedResponses", storedResponses),
        .delete(under: Table.requests.rows(of:)),
        .delete(under: Table.outbox.rows(of:)),
    ]

    /// The paths whose results concern only the caller, with `*` for an id. The result of any other request may hold a
    /// secret such as a ticket's code, or other people's data that the caller may no longer read.
    private static let personalPaths: Set<String> = [
        "/v1/wallet/top-ups", "/v1/donations", "/v1/recurring-gifts", "/v1/recurring-gifts/*/card",
        "/v1/reservations/*/commitments/payment", "/v1/promisers/*/commitments/payment",
        "/v1/events/*/waitlist", "/v1/associates/me/payouts", "/v1/associates/me/repayments",
        "/v1/organizations", "/v1/users/me/memberships", "/v1/attachments", "/v1/support/cases",
    ]

    /// - Parameter route: The method, the path and, for a guest, the visit.
    private static func isPersonal(_ route: String) -> Bool {
        guard let path = route.split(separator: " ").dropFirst().first else { return false }
        let segments = path.split(separator: "/").map { UInt64($0) == nil ? "/\($0)" : "/*" }
        return personalPaths.contains(segments.joined())
    }

    @Sendable private static func storedResponses(_ context: ExportContext) async throws -> ([ExportValue], [UInt8]?) {
        let page = try await context.snapshot.entries(under: Table.requests.rows(of: context.user), context.page)
        let rows = try page.items.compactMap { item -> ExportValue? in
            let stored = try Stored<RequestRecord>(item.entry, at: item.key)
            var key = try KeyReader(item.key)
            _ = try key.number()
            let route = try key.text()
            let idempotencyKey = try key.text()
            // The time of a request would identify an anonymous gift, even without its result. Ids are concealed only
            // in an export for an admin.
            if let subject = stored.record.subject, context.concealed.contains(subject.id) { return nil }
            let response: String?
            switch stored.record.progress {
            case .begun: response = nil
            case .concluded(.refused(let error)): response = error.detail
            case .concluded(.answered(let answer)):
                let result = String(decoding: answer.content, as: UTF8.self)
                if ExportValue.text(result).mentions(context.concealed) { return nil }
                response = isPersonal(route) ? result : nil
            }
            return [
                "route": .text(route), "idempotencyKey": .text(idempotencyKey), "response": .init(response),
                "createdAt": .init(stored.version.instant),
            ]
        }
        return (rows, page.next)
    }
}
