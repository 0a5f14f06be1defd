import DomainAccounts
import DomainAttachments
package import DomainCore
import KVStore

/// A user's data are the cases of their account and of their confirmed address, with all messages in them, and what
/// they wrote as a requester or correspondent of other cases. What an agent writes in others' cases belongs to those
/// cases. Internal messages are erased with a case, but never exported. If another organizer has written in an
/// organization's case, the case stays, and loses only the user's own words.
extension SupportCapability: PersonalDataProvider {
    package static let personalData: [PersonalDataPart] = [
        .export("supportCases", exportCases),
        .export("supportMessages", exportMessages),
        .export("supportRatings", exportRatings),
        .export("supportMails", exportUnlistedMessages),
        .export("supportHeldMails", exportHeldMails),
        .step("support-held-mails", eraseHeldMails),
        .step("support-mails", eraseUnlistedMessages),
        .step("support-addresses", eraseAddress),
        .each("support-ratings", under: SupportKeys.cases(ratedBy:)) { (entry: Stored<SupportCaseEntry>, context) in
            guard let stored = try await context.snapshot.supportCase(entry.record.id) else { return }
            var found = stored.record
            found.rating?.comment = nil
            context.replace(stored, with: found)
        },
        .delete(under: SupportKeys.cases(ratedBy:)),
        .each("support-cases", under: SupportKeys.cases(raisedBy:), eraseCase),
        .each("support-messages", under: SupportKeys.messages(concerning:), eraseMessage),
        .delete(under: SupportKeys.messages(concerning:)),
    ]

    // MARK: Export

    @Sendable private static func exportCases(_ context: ExportContext) async throws -> ([ExportValue], [UInt8]?) {
        let person = try await SupportPerson(context.user, context.snapshot)
        let page = try await person.cases(context.page, context.snapshot)
        var own: [SupportCase] = []
        for var found in page.items where person.matches(found.requester) {
            if try await !mayExportAll(of: found, person, context) {
                found.rating = nil
                found.category = nil
            }
            own.append(found)
        }
        let rows = own.map { found -> ExportValue in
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
        let person = try await SupportPerson(context.user, context.snapshot)
        var rows: [ExportValue] = []
        for message in messages.map(\.record) {
            guard let found = try await context.snapshot.supportCase(message.caseID)?.record else { continue }
            if let row = try await row(of: message, in: found, person, context) { rows.append(row) }
        }
        return (rows, page.next)
    }

    @Sendable private static func exportUnlistedMessages(
        _ context: ExportContext
    ) async throws -> ([ExportValue], [UInt8]?) {
        let person = try await SupportPerson(context.user, context.snapshot)
        let list = SupportKeys.messages(concerning: context.user, internal: false)
        var rows: [ExportValue] = []
        let next = try await person.visitUnlistedMessages(after: context.page.after, context.snapshot) {
            message,
            found in
            guard !message.isInternal, try await context.snapshot.get(list.appending(message.id).bytes) == nil else {
                return
            }
            if let row = try await row(of: message, in: found, person, context) { rows.append(row) }
        }
        return (rows, next)
    }

    private static func row(
        of message: SupportMessage,
        in found: SupportCase,
        _ person: SupportPerson,
        _ context: ExportContext
    ) async throws -> ExportValue? {
        let isOwn = person.wrote(message)
        if !isOwn, try await !mayExportAll(of: found, person, context) { return nil }
        let envelope = isOwn ? message.envelope : nil
        return [
            "id": .init(message.id), "caseId": .init(message.caseID), "authorId": .init(message.author.user),
            "text": .text(message.text), "attachmentIds": .list(message.attachments.map { .init($0) }),
            "createdAt": .init(message.createdAt), "omittedText": ExportValue(envelope?.omittedText),
            "originalId": ExportValue(envelope?.original),
        ]
    }

    /// A former organizer gets only their own words.
    private static func mayExportAll(
        of found: SupportCase,
        _ person: SupportPerson,
        _ context: ExportContext
    ) async throws -> Bool {
        if found.organization == nil { return person.matches(found.requester) }
        return try await context.snapshot.isRequester(person.user, of: found)
    }

    @Sendable private static func exportHeldMails(_ context: ExportContext) async throws -> ([ExportValue], [UInt8]?) {
        let lists = try await SupportPerson(context.user, context.snapshot).heldMailLists
        let page = try await context.snapshot.page(HeldMail.ofSender, under: lists, context.page)
        let rows = page.items.map(\.record).map { held -> ExportValue in
            ["subject": .text(held.subject), "excerpt": .text(held.excerpt), "createdAt": .init(held.createdAt)]
        }
        return (rows, page.next)
    }

    // MARK: Erasure

    @Sendable private static func eraseHeldMails(_ context: inout ErasureContext) async throws -> [UInt8]? {
        let lists = try await SupportPerson(context.user, context.snapshot).heldMailLists
        let request = PageRequest(limit: SupportIndexer.pageSize, after: context.cursor)
        let page = try await context.snapshot.page(HeldMail.ofSender, under: lists, request)
        for id in page.items.map(\.record.id) {
            _ = try await context.registry.services.database.transact { try await $0.removeHeldMail(id) }
        }
        return page.next
    }

    @Sendable private static func eraseUnlistedMessages(_ context: inout ErasureContext) async throws -> [UInt8]? {
        let person = try await SupportPerson(context.user, context.snapshot)
        let cases = context.registry[SupportCases.self]
        let snapshot = context.snapshot
        return try await person.visitUnlistedMessages(after: context.cursor, snapshot) { message, found in
            if try await person.owns(found, snapshot) || message.kind == .request && person.matches(message.author) {
                try await cases.eraseMessage(message.locator)
            }
        }
    }

    /// Gives the cases of the user's addresses to their account, and removes those addresses from correspondents. The
    /// erasure's last pass no longer knows the addresses, but then finds these cases, with any email added meanwhile.
    @Sendable private static func eraseAddress(_ context: inout ErasureContext) async throws -> [UInt8]? {
        let person = try await SupportPerson(context.user, context.snapshot)
        let cases = context.registry[SupportCases.self]
        if person.addresses.isEmpty { return nil }
        let page = try await person.cases(PageRequest(limit: 100, after: context.cursor), context.snapshot)
        for found in page.items {
            if found.requester.user == nil, person.matches(found.requester) {
                try await cases.adopt(found.id, for: person)
            }
            for address in person.addresses where found.correspondents.contains(address) {
                try await cases.removeCorrespondent(address, from: found.id)
            }
        }
        return page.next
    }

    @Sendable private static func eraseCase(
        _ entry: Stored<SupportCaseEntry>,
        _ context: inout ErasureContext
    ) async throws {
        let cases = context.registry[SupportCases.self]
        let snapshot = context.snapshot
        guard let found = try await snapshot.supportCase(entry.record.id)?.record else { return }
        if try await SupportPerson(context.user, snapshot).owns(found, snapshot) {
            try await cases.eraseRecord(found.id)
        } else {
            try await cases.eraseSubject(of: found.id)
        }
    }

    @Sendable private static func eraseMessage(
        _ locator: Stored<SupportMessageLocator>,
        _ context: inout ErasureContext
    ) async throws {
        guard let found = try await context.snapshot.supportCase(locator.record.caseID)?.record,
            let message = try await context.snapshot.record(SupportMessage.self, at: locator.record.key)?.record
        else { return }
        let person = try await SupportPerson(context.user, context.snapshot)
        // The case may have passed to somebody else since the message was listed.
        if try await !person.owns(found, context.snapshot), !person.wrote(message),
            message.text != SupportMessage.erasedText
        {
            return
        }
        try await context.registry[SupportCases.self].eraseMessage(locator.record)
    }
}
