package import KVStore

/// A capability's part in exporting and erasing a user's data. Every capability conforms.
package protocol PersonalDataProvider: Capability {
    /// Steps run in the order of this list, and before those of the capabilities that this one depends on.
    static var personalData: [PersonalDataPart] { get }
}

/// One statement about the data of a user: how to export it or how to erase it.
///
///     package static let personalData: [PersonalDataPart] = [
///         .export("pledges", under: PledgeKeys.pledges(of:)) { (pledge: Pledge) in ["note": .init(pledge.note)] },
///         .delete(under: PledgeKeys.pledges(of:)),
///     ]
package enum PersonalDataPart: Sendable {
    case section(ExportSection)
    /// Returns the ids of records that nobody but the user may connect with them. An export for an admin omits
    /// every row that mentions one.
    case concealed(@Sendable (UserID, Snapshot) async throws -> Set<UInt64>)
    /// Checks that the user may be erased, and returns work for the commit that begins the erasure.
    ///
    /// It throws a conflict to refuse. The closure may read any amount from the snapshot. The work that it returns
    /// must be bounded, sees the user's record, and may also refuse.
    case begin(@Sendable (UserID, Snapshot) async throws -> JobChanges)
    /// Work after that commit. The name is stored in the ``Erasure``, and must be unique.
    ///
    /// The closure handles one page and returns the cursor of the next, or nil after the last. It must be idempotent:
    /// it runs again after a crash and in every pass.
    case step(String, @Sendable (inout ErasureContext) async throws -> [UInt8]?)
    /// Deletes the key that the closure returns, and all keys with that prefix.
    case delete(under: @Sendable (UserID) -> DomainKey)
    /// Deletes the waiting and dead jobs of a kind that the closure selects. It searches ``ErasureContext/homes``, and
    /// sees only the first job of each serial queue.
    case jobs(JobKind, @Sendable (_ content: [UInt8], ErasureContext) async throws -> Bool)
}

extension PersonalDataPart {
    // MARK: Export

    /// Exports the records under a prefix as a list.
    package static func export<R: Record>(
        _ name: String,
        under prefix: @escaping @Sendable (UserID) -> DomainKey,
        _ row: @escaping @Sendable (R) -> ExportValue
    ) -> Self {
        export(name) { context in
            let page: Page<Stored<R>> = try await context.snapshot.records(under: prefix(context.user), context.page)
            return (page.items.map { row($0.record) }, page.next)
        }
    }

    /// Exports one record, or null if there is none.
    package static func export<R: Record>(
        _ name: String,
        at key: @escaping @Sendable (UserID) -> DomainKey,
        _ value: @escaping @Sendable (R) -> ExportValue
    ) -> Self {
        .section(
            ExportSection(name: name, isList: false) { context in
                let found = try await context.snapshot.record(R.self, at: key(context.user))
                return ([found.map { value($0.record) } ?? .null], nil)
            }
        )
    }

    /// Exports a list, a page at a time.
    package static func export(_ name: String, _ read: @escaping ExportSection.Reader) -> Self {
        .section(ExportSection(name: name, isList: true, read: read))
    }

    // MARK: Erasure

    /// A step that visits the records under a prefix.
    package static func each<R: Record>(
        _ name: String,
        under prefix: @escaping @Sendable (UserID) -> DomainKey,
        _ visit: @escaping @Sendable (Stored<R>, inout ErasureContext) async throws -> Void
    ) -> Self {
        .step(name) { context in
            try await context.visit(under: prefix(context.user), after: context.cursor) { item, context in
                try await visit(Stored(item.entry, at: item.key), &context)
            }
        }
    }

    /// Deletes the selected jobs of a kind, for kinds whose content or last error may hold personal data.
    package static func dropJobs<J: Job>(
        _ type: J.Type,
        where isSelected: @escaping @Sendable (J, ErasureContext) async throws -> Bool
    ) -> Self {
        .jobs(J.kind) { content, context in
            // An unreadable job is left for an operator.
            guard let job = try? J(encoded: content) else { return false }
            return try await isSelected(job, context)
        }
    }
}

extension Table {
    /// Returns the prefix of a user's rows, in a table whose keys are in the user's bucket and begin with their id.
    @Sendable package func rows(of user: UserID) -> DomainKey { rows(ownedBy: user) }
}
