import DomainAccounts
package import DomainCore

extension Table {
    static let supportCases = Table(0xA0)
    static let supportThreads = Table(0xA1)
    static let supportHistory = Table(0xA2)
    static let supportMessages = Table(0xA3)
    static let supportNotes = Table(0xA4)
    static let supportNumbers = Table(0xA5)
    static let supportQueue = Table(0xA6)
    static let supportCasesOfUsers = Table(0xA7)
    static let supportCasesOfOrganizations = Table(0xA8)
    static let supportMessagesOfUsers = Table(0xA9)
    static let supportTeams = Table(0xAA)
    /// Shares its released number with `agentBackfill`. The next byte of a key identifies the table.
    static let supportCaseCount = agentBackfill
    static let supportFileOwners = Table(0xAC)
    static let supportRatingsOfUsers = Table(0xAD)
    static let inboundReceipts = Table(0xB4)
    static let supportDeadlines = Table.extended(20)
    static let supportSearchTexts = Table.extended(21)
    static let supportWords = Table.extended(22)
    static let supportNumberCounter = Table.extended(23)
    static let supportCasesOfAddresses = Table.extended(80)
    static let heldMails = Table.extended(81)
    static let heldMailsOfSenders = Table.extended(82)
}

extension SupportCase: TableRecord {
    package static let table = RecordTable<SupportCase>(
        TableDeclaration(
            .supportCases,
            "support-cases",
            key: "case",
            value: .record(SupportCase.self),
            personalData: .erased("closed, without subject, category, addresses and comment"),
            references: { SupportKeys.thread(of: try $0.record(SupportCase.self).id) }
        ),
        indexes: [byNumber, active, ofUser, ofOrganization, byDeadline, ofAddress],
        timers: [timer],
        key: { SupportKeys.supportCase($0.id) }
    )

    /// Records missed targets, closes a case that has been pending for too long, and archives a closed one.
    static let timer = RecordTimer<SupportCase>(
        JobKind(150, "support-timer"),
        subject: { $0.id.rawValue },
        due: { $0.timerDue }
    )

    static let byNumber = newestFirst(.supportNumbers, "support-numbers") { _ in SupportKeys.numbers }
    static let active = newestFirst(.supportQueue, "support-queue") { $0.status.isActive ? SupportKeys.queue : nil }
    static let ofUser = newestFirst(.supportCasesOfUsers, "support-cases-of-users", prefix: "user │ ") {
        $0.requester.user.map(SupportKeys.cases(raisedBy:))
    }
    static let ofOrganization = newestFirst(
        .supportCasesOfOrganizations,
        "support-cases-of-organizations",
        prefix: "organization │ "
    ) { $0.organization.map(SupportKeys.cases(of:)) }

    static let byDeadline = TableIndex<SupportCase>(
        .supportDeadlines,
        "support-deadlines",
        key: "assignee, none or any │ deadline │ number",
        value: .record(SupportCaseEntry.self),
        backfill: .supportDeadlines,
        entries: { found in
            guard found.status.isActive else { return [] }
            return [SupportKeys.deadlines, SupportKeys.deadlines(assignedTo: found.assignee)].map {
                IndexEntry(SupportKeys.deadline(of: found, in: $0), SupportCaseEntry(found.id))
            }
        },
        record: SupportKeys.listedCase
    )

    static let ofAddress = TableIndex<SupportCase>(
        .supportCasesOfAddresses,
        "support-cases-of-addresses",
        key: "address │ 0 if the requester, else 1 │ highest number first",
        value: .record(SupportCaseEntry.self),
        backfill: .supportAddresses,
        entries: { found in
            let own = found.requester.mailAddress.map { [SupportKeys.cases(from: $0)] } ?? []
            return (own + found.correspondents.map(SupportKeys.cases(copiedTo:))).map {
                IndexEntry($0.appendingNewestFirst(found.number), SupportCaseEntry(found.id))
            }
        },
        record: SupportKeys.listedCase
    )

    private static func newestFirst(
        _ table: Table,
        _ name: String,
        prefix: String = "",
        list: @escaping @Sendable (SupportCase) -> DomainKey?
    ) -> TableIndex<SupportCase> {
        TableIndex(
            table,
            name,
            key: prefix + "highest number first",
            value: .record(SupportCaseEntry.self),
            entries: { found in
                list(found).map { [IndexEntry($0.appendingNewestFirst(found.number), SupportCaseEntry(found.id))] }
                    ?? []
            },
            record: SupportKeys.listedCase
        )
    }
}

extension SupportSearchText: TableRecord {
    static let table = RecordTable<Self>(
        TableDeclaration(
            .supportSearchTexts,
            "support-search-texts",
            key: "case │ source",
            value: .record(Self.self),
            personalData: .erased("replaced together with the subject, name or message that they copy")
        ),
        indexes: [byWord],
        key: { SupportKeys.searchText($0.source, of: $0.caseID) }
    )

    /// The index needs no backfill of its own, because the migration `support-words` writes its records.
    static let byWord = TableIndex<Self>(
        .supportWords,
        "support-words",
        key: "term │ highest number first │ source",
        value: .record(SupportCaseEntry.self),
        entries: { $0.entries },
        record: { row in
            var key = row.key
            _ = try key.wordPosition()
            return try SupportKeys.searchText(key.number(), of: row.record(SupportCaseEntry.self).id)
        }
    )
}

extension SupportCapability {
    package static let tables: [any DeclaredTables] = [
        SupportCase.table,
        SupportSearchText.table,
        HeldMail.table,
        TableDeclaration(
            .supportThreads,
            "support-threads",
            key: "case",
            value: .record(SupportThread.self),
            personalData: .erased("ids and counts remain, without the id of the last mail")
        ),
        TableDeclaration(
            .supportHistory,
            "support-history",
            key: "case │ sequence",
            value: .record(SupportHistoryEntry.self),
            personalData: .none
        ),
        messages(.supportMessages, "support-messages"),
        messages(.supportNotes, "support-notes"),
        // Not an index of messages: it also depends on the requester of their case.
        TableDeclaration(
            .supportMessagesOfUsers,
            "support-messages-of-users",
            key: "user │ 0 if visible, else 1 │ message",
            value: .record(SupportMessageLocator.self),
            personalData: .deleted,
            references: { try $0.record(SupportMessageLocator.self).key }
        ),
        // Not an index of messages: a row stays when erasure removes the files.
        TableDeclaration(
            .supportFileOwners,
            "support-file-owners",
            key: "case │ message with files, or original mail",
            value: .record(SupportMessageLocator.self),
            personalData: .none,
            references: { try $0.record(SupportMessageLocator.self).key }
        ),
        // Not an index of cases: they do not record who rated them.
        TableDeclaration(
            .supportRatingsOfUsers,
            "support-ratings-of-users",
            key: "user │ case of another user",
            value: .record(SupportCaseEntry.self),
            personalData: .deleted,
            references: SupportKeys.listedCase
        ),
        TableDeclaration(
            .supportTeams,
            "support-teams",
            key: "folded name",
            value: .record(SupportTeam.self),
            personalData: .none
        ),
        TableDeclaration(
            .supportCaseCount,
            "support-case-count",
            key: "1",
            value: .record(SupportCaseCount.self),
            personalData: .none,
            where: .byte(1...1, at: 0)
        ),
        TableDeclaration(
            .supportNumberCounter,
            "support-number-counter",
            key: "",
            value: .counter,
            personalData: .none
        ),
        TableDeclaration(
            .inboundReceipts,
            "inbound-receipts",
            key: "digest of a message's id",
            value: .record(InboundReceipt.self),
            personalData: .none,
            references: { SupportKeys.supportCase(try $0.record(InboundReceipt.self).caseID) }
        ),
    ]

    private static func messages(_ table: Table, _ name: String) -> TableDeclaration {
        TableDeclaration(
            table,
            name,
            key: "case │ position │ message",
            value: .record(SupportMessage.self),
            personalData: .erased("without text, files, addresses and original")
        )
    }
}
