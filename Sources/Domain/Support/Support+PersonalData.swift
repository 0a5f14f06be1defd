internal import DomainAccounts
internal import DomainAttachments
package import DomainCore
internal import KVStore

/// A user's data are the cases that they raised, with all messages in them, and what they wrote as a requester of their
/// organizations' cases. What an agent writes in others' cases belongs to those cases.
extension SupportCapability: PersonalDataProvider {
    package static let personalData: [PersonalDataPart] = [
        .export("supportCases", exportCases),
        .export("supportMessages", exportMessages),
        .export("supportRatings", exportRatings),
        .each("support-ratings", under: SupportKeys.cases(ratedBy:)) { (entry: Stored<SupportCaseEntry>, context) in
            guard let stored = try await context.snapshot.supportCase(entry.record.id) else { return }
            var found = stored.record
            found.rating?.comment = nil
            context.replace(stored, with: found)
        },
        .delete(under: SupportKeys.cases(ratedBy:)),
        .each("support-cases", under: SupportKeys.cases(raisedBy:)) { (entry: Stored<SupportCaseEntry>, context) in
            try await context.registry[SupportCases.self].erase(entry.record.id)
        },
        .each("support-messages", under: SupportKeys.messages(concerning:), eraseMessage),
        .delete(under: SupportKeys.messages(concerning:)),
    ]

    @Sendable private static func exportCases(_ context: ExportContext) async throws -> ([ExportValue], [UInt8]?) {
        let list = SupportKeys.cases(raisedBy: context.user)
        let page = try await context.snapshot.page(SupportCase.ofUser, under: list, context.page)
        let rows = page.items.map { stored -> ExportValue in
            let found = stored.record
            let score: Int64? = found.rating.map { Int64($0.score) }
            return [
                "id": ExportValue(found.id), "number": .integer(Int64(found.number)), "subject": .text(found.subject),
                "status": .text(found.status.name), "category": ExportValue(found.category),
                "organizationId": ExportValue(found.organization), "mergedInto": ExportValue(found.mergedInto),
                "score": ExportValue(score), "comment": ExportValue(found.rating?.comment),
                "createdAt": ExportValue(found.createdAt),
            ]
        }
        return (rows, page.next)
    }

    @Sendable private static func exportRatings(_ context: ExportContext) async throws -> ([ExportValue], [UInt8]?) {
        let list = SupportKeys.cases(ratedBy: context.user)
        let page: Page<Stored<SupportCaseEntry>> = try await context.snapshot.records(under: list, context.page)
        let keys = page.items.map { SupportKeys.supportCase($0.record.id) }
        let cases: [Stored<SupportCase>] = try await context.snapshot.records(at: keys)
        let rows = cases.compactMap { stored -> ExportValue? in
            guard let rating = stored.record.rating else { return nil }
            let score = ExportValue.integer(Int64(rating.score))
            return ["caseId": ExportValue(stored.record.id), "score": score, "comment": ExportValue(rating.comment)]
        }
        return (rows, page.next)
    }

    @Sendable private static func exportMessages(_ context: ExportContext) async throws -> ([ExportValue], [UInt8]?) {
        let list = SupportKeys.messages(concerning: context.user, internal: false)
        // A message may have 80 KB.
        let request = PageRequest(limit: min(context.page.limit, 20), after: context.page.after)
        let page: Page<Stored<SupportMessageLocator>> = try await context.snapshot.records(under: list, request)
        let messages: [Stored<SupportMessage>] = try await context.snapshot.records(at: page.items.map(\.record.key))
        let rows = messages.map(\.record).map { message -> ExportValue in
            [
                "id": .init(message.id), "caseId": .init(message.caseID), "authorId": .init(message.author.user),
                "text": .text(message.text), "attachmentIds": .list(message.attachments.map { .init($0) }),
                "createdAt": .init(message.createdAt),
            ]
        }
        return (rows, page.next)
    }

    /// Takes commits of its own, because deleting a message's files and words takes many operations.
    @Sendable private static func eraseMessage(
        _ locator: Stored<SupportMessageLocator>,
        _ context: inout ErasureContext
    ) async throws {
        let key = locator.record.key
        _ = try await context.registry.services.database.transact { txn in
            guard var message = try await txn.record(SupportMessage.self, at: key)?.record else { return }
            try await txn.removeAttachments(message.attachments)
            message.erase()
            txn.put(message, at: key)
        }
        try await SupportIndexer(context.registry.services.database).messageChanged(locator.record)
    }
}

extension SupportCases {
    /// Closes a case whose requester is being erased, and removes their words from its record.
    fileprivate func erase(_ id: SupportCaseID) async throws {
        _ = try await services.database.transact { txn in
            guard let found = try await txn.supportCase(id)?.record else { return }
            try await txn.indexRequester(of: found)
            var erased = found
            (erased.subject, erased.category) = (SupportMessage.erasedText, nil)
            erased.rating?.comment = nil
            guard erased != found || found.status.isActive else { return }
            var editor = try await SupportCaseEditor(found, settings, in: txn)
            editor.current = erased
            editor.forgetMailID()
            try editor.record(.erased, by: nil)
            try await editor.save()
        }
    }
}
