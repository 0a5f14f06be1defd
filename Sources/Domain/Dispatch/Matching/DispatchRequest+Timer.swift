import DomainCore
import KVStore

extension DispatchRequest {
    /// Begins the search of a scheduled request, expires an offer, advances an assignment, or ends a search.
    static let timer = RecordTimer<Self>(
        JobKind(210, "dispatch-request-timer"),
        subject: { $0.id.rawValue },
        due: { $0.timerDue }
    )

    static func timerHandler(_ context: DispatchContext) -> JobHandler {
        timer.handler(
            key: { MatchingKeys.request(DispatchRequestID($0)) },
            fire: { try await fire($0, due: $1, context, in: $2) }
        )
    }

    private static func fire(
        _ request: Self,
        due: Instant,
        _ context: DispatchContext,
        in txn: Transaction
    ) async throws {
        var editor = try await DispatchRequestEditor(request.id, notBefore: due, in: txn)
        if request.status == .scheduled || request.assignment != nil,
            editor.now > max(due, request.neededAt).advanced(by: MatchingLimits.maxTimerDelay)
        {
            try await editor.giveUpAsMissed()
            return try await editor.save()
        }
        if let assignment = request.assignment { return try await editor.advance(assignment, context) }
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
