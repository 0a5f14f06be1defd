import DomainAPIKeys
import KVService
import KVStore

extension EtcdAPI {
    /// Deletes in one commit if the keys fit, and otherwise in batches.
    func deleteRange(_ request: DeleteRequest, _ call: Call, _ body: Body) async throws -> Reply {
        try Step.delete(request).validate()
        let view = try await open(call, for: Step.delete(request).scopes).view
        let began = try await retryingDuringContention { try await service.database.snapshot() }
        do {
            return try await run(.delete(request), call, body)
        } catch let error as ServiceError where error.code == .limitExceeded {
            return try await Holding.waiting(in: view) { holding in
                try await deleteInBatches(request, unchangedSince: began, in: view, holding)
            }
        }
    }

    private func deleteInBatches(
        _ request: DeleteRequest,
        unchangedSince began: Snapshot,
        in view: NamespaceView,
        _ holding: Holding
    ) async throws -> Reply {
        let selection = request.span.selection
        // First, so that nothing is deleted if the response is too large, or must wait for memory.
        let previous = request.returnsPrevious ? try await records(of: selection, at: began, in: view, holding) : []
        var deletion = try RangeDeletion(of: selection, unchangedSince: began.timestamp, in: view)
        var count = 0
        var deleted = Set<[UInt8]>()
        do {
            while !deletion.isFinished {
                let keys = try await retryingDuringOutage { try await deletion.deleteBatch() }
                count += keys.count
                if request.returnsPrevious { deleted.formUnion(keys) }
            }
            let revision = try await retryingDuringOutage { try await view.present().revision }
            let content = StepResult.Content.delete(
                count: count,
                previous: previous.filter { deleted.contains($0.key) }
            )
            return Reply(answer: answer(content, committedAt: revision), memory: holding.memory)
        } catch _ where deletion.mayHaveDeleted {
            // Any other error would imply that nothing has changed.
            throw EtcdError.timedOut
        }
    }

    private func records(
        of selection: KeySelection,
        at snapshot: Snapshot,
        in view: NamespaceView,
        _ holding: Holding
    ) async throws -> [KeyRecord] {
        try await view.continueReading(snapshot) { source in
            var records: [KeyRecord] = []
            try await source.scan(selection, .values) { page in
                try holding.add(page)
                records += page
            }
            return records
        }
    }
}
