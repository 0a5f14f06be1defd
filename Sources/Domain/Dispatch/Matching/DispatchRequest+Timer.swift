internal import DomainCore
internal import KVStore

extension DispatchRequest {
    /// Begins the search of a scheduled request, expires an offer, or ends a search that found nobody.
    static let timer = RecordTimer<Self>(
        JobKind(210, "dispatch-request-timer"),
        subject: { $0.id.rawValue },
        due: { $0.timerDue }
    )

    static let timerHandler = timer.handler(key: { MatchingKeys.request(DispatchRequestID($0)) }, fire: fire)

    private static func fire(_ request: Self, due: Instant, in txn: Transaction) async throws {
        var editor = try await DispatchRequestEditor(request.id, notBefore: due, in: txn)
        if request.status == .scheduled {
            try editor.beginSearch()
            try await editor.giveUpIfBarred()
        } else if request.openOffer != nil {
            try await editor.endOffer(as: .expired)
        } else {
            try await editor.giveUpIfLate()
        }
        try await editor.save()
    }
}
