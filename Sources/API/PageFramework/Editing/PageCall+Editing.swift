import APIRequestHandling
import APISiteServices
import KVStore

/// Saves a merged form only if the record has not changed since the merge. See ``Form/editing(_:)``.
extension PageCall {
    private static let maxMerges = 5

    // MARK: Services that check a version

    /// Returns the call with the stored value in each field that the user has not changed.
    ///
    /// - Throws: A rejection that shows both texts, if somebody else has changed one of the same fields.
    package func merging(_ fill: (inout Form) -> Void) throws(FormRejection) -> PageCall {
        var stored = Form(for: .nobody)
        fill(&stored)
        var call = self
        call.form = try form.merged(with: stored)
        return call
    }

    /// Merges the form, and reads it with `fields`. There is no conflict if that yields the stored value, as when a form
    /// with `12.5` is sent twice and the record shows `12.50`.
    package func read<Value: Equatable>(
        over stored: Value,
        merging fill: (inout Form) -> Void,
        _ fields: (inout Form) -> Value
    ) throws(FormRejection) -> Value {
        let merged: PageCall
        do {
            merged = try merging(fill)
        } catch {
            var form = error.form
            form.faults = []
            guard fields(&form) == stored, form.faults.isEmpty else { throw error }
            return stored
        }
        return try merged.read(fields)
    }

    /// Runs `save`, which reads a record, merges the form and writes at the version that it has read. Runs it again if
    /// another write came in between.
    package func savingChanges<Value>(_ save: () async throws -> Value) async throws -> Value {
        for _ in 0..<Self.maxMerges {
            do {
                return try await save()
            } catch let error as DomainError where error.kind == .stale {
                ReadScope.renew()
            }
        }
        throw FormRejection(form: form.renewed().withNotice(tr("Please check the form and send it again")), status: 409)
    }

    // MARK: Services that take no version

    /// A fill function that reads the record itself.
    package typealias StoredFields = @Sendable (inout Form) async throws -> Void

    /// Returns the form to display.
    package func editing(_ fill: StoredFields) async throws -> Form {
        form.editing(stored: try await Self.read(fill))
    }

    /// Passes the merged call to `save`, whose first commit requires that `fill` still yields the same values. Any later
    /// commit must write only fields that are ``Form/isChanged(_:)``.
    package func savingChanges<Value>(
        to fill: @escaping StoredFields,
        _ save: (PageCall) async throws -> Value
    ) async throws -> Value {
        try await savingChanges {
            let stored = try await RetryPolicy().run { try await Self.read(fill) }
            let merged = try merging { $0 = stored }
            return try await CommitPrecondition.require {
                guard try await FormBaseline(of: Self.read(fill)) == merged.form.baseline else {
                    throw DomainError.stale
                }
            } during: {
                try await save(merged)
            }
        }
    }

    private static func read(_ fill: StoredFields) async throws -> Form {
        var stored = Form(for: .nobody)
        try await fill(&stored)
        return stored
    }
}
