import DomainAccounts
package import DomainCore
import DomainQueries
package import KVStore

/// Saves, changes and deletes an organization's named queries. Every method requires a manager or an owner.
package struct ReportDefinitions: Sendable {
    let access: ReportAccess

    private var database: Database { access.services.database }

    /// - Parameter organization: Nil for the user's personal one.
    /// - Throws: `QueryError`; ``DomainError`` `invalid`, `forbidden` or `too-many-definitions`; or
    ///   ``TransactionError``.
    package func create(
        name: String,
        query: String,
        in organization: OrganizationID?,
        by user: UserID,
        once key: RequestKey?,
        answer: (ReportDefinition) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try validate(name: name, query: query)
        let organization = organization ?? .personal(user)
        let id: ReportDefinitionID = try await access.mint(for: organization)
        return try await Requests(access.services).run(key, RequestSubject(.reportDefinition, id)) { txn in
            try await access.requireOrganizer(user, of: organization, in: txn)
            try QueryPlan.requireStorable(query, at: txn.level)
            let others = try await txn.allRecords(
                ReportIndexEntry.self,
                under: ReportKeys.definitions(of: organization)
            )
            guard others.count < ReportLimits.definitions else {
                throw DomainError(
                    .conflict,
                    "too-many-definitions",
                    "An organization can save \(ReportLimits.definitions) queries. Delete one first."
                )
            }
            let definition = ReportDefinition(id, of: organization, name: name, query: query, at: try await txn.now())
            try await txn.insert(definition)
            return answer(definition)
        }
    }

    private func validate(name: String?, query: String?) throws {
        var errors = ValidationErrorCollector()
        if let name { errors.check("/name", name, characters: ReportDefinition.nameCharacters) }
        try errors.finish()
        if let query { _ = try QueryPlan(query) }
    }

    /// Returns all definitions of an organization, oldest first.
    ///
    /// - Throws: ``DomainError`` `forbidden`, or ``TransactionError``.
    package func all(of organization: OrganizationID?, for user: UserID) async throws -> [ReportDefinition] {
        let snapshot = try await database.snapshot()
        let organization = organization ?? .personal(user)
        try await access.requireOrganizer(user, of: organization, in: snapshot)
        let list = ReportKeys.definitions(of: organization)
        return try await snapshot.all(ReportDefinition.ofOrganization, under: list).collect().map(\.record)
    }

    /// - Throws: ``DomainError`` `not-found`, or ``TransactionError``.
    package func definition(_ id: ReportDefinitionID, for user: UserID) async throws -> Stored<ReportDefinition> {
        try await find(id, user, database.snapshot())
    }

    private func find(
        _ id: ReportDefinitionID,
        _ user: UserID,
        _ view: some RecordView
    ) async throws -> Stored<ReportDefinition> {
        try await access.managed(at: ReportKeys.definition(id), by: user, in: view, organization: \.organization)
    }

    /// Makes a new version, unless nothing changes. Nil leaves a member as it is.
    ///
    /// - Throws: `QueryError`; ``DomainError`` `not-found`, `precondition-failed` or `invalid`; or
    ///   ``TransactionError``.
    package func change(
        _ id: ReportDefinitionID,
        name: String?,
        query: String?,
        seen version: Timestamp,
        by user: UserID
    ) async throws -> Stored<ReportDefinition> {
        try validate(name: name, query: query)
        let committed = try await database.transact { txn -> (ReportDefinition, unchangedSince: Timestamp?) in
            let found = try await find(id, user, txn)
            guard found.version == version else { throw DomainError.stale }
            var definition = found.record
            definition.name = name ?? definition.name
            if let query, query != definition.query {
                try QueryPlan.requireStorable(query, at: txn.level)
                definition.storedQuery = query
            }
            if definition == found.record { return (definition, version) }
            if definition.storedQuery != found.record.storedQuery {
                try await access.services.recordSensitive(
                    .queryChanged,
                    by: user,
                    for: definition.organization,
                    subject: id.rawValue,
                    in: txn
                )
            }
            definition.version += 1
            definition.updatedAt = try await txn.now()
            try await txn.save(definition, replacing: found.record)
            return (definition, nil)
        }
        return Stored(committed.value.0, version: committed.value.unchangedSince ?? committed.timestamp)
    }

    /// Deletes a definition. Its reports remain.
    ///
    /// - Throws: ``DomainError`` `not-found` or `definition-in-use`; or ``TransactionError``.
    package func delete(_ id: ReportDefinitionID, by user: UserID) async throws {
        _ = try await database.transact { txn in
            txn.allowDiskReserve()
            let definition = try await find(id, user, txn).record
            let index = ReportKeys.schedules(of: definition.organization)
            for entry in try await txn.allRecords(ReportIndexEntry.self, under: index) {
                let key = ReportKeys.schedule(ReportScheduleID(entry.record.id))
                guard try await txn.record(ReportSchedule.self, at: key)?.record.source == .definition(id) else {
                    continue
                }
                throw DomainError(
                    .conflict,
                    "definition-in-use",
                    "Schedule \(entry.record.id) runs this query. Change or delete the schedule first."
                )
            }
            try await txn.remove(definition)
        }
    }
}
