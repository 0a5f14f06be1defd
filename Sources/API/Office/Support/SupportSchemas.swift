package import APIRequestHandling
package import APISiteServices
package import DomainSupport

extension SupportCase.Status: NamedCase {}
extension SupportCaseFilter.Order: NamedCase {}
extension SupportCase.Priority: NamedCase {}

/// The bodies of `/v1/support`, and the rules that the pages share with them.
package enum SupportSchemas {
    package static let subject = TextRule.text(1...SupportLimits.subjectCharacters)
    package static let text = SupportTextRule()
    package static let contact = TextRule.text(1...254)
    package static let personName = TextRule.text(1...SupportLimits.nameCharacters)
    package static let category = TextRule.text(1...SupportLimits.categoryCharacters)
    package static let teamName = TextRule.text(SupportTeam.nameCharacters)
    package static let score = IntegerRule.integer(1...5)
    package static let comment = TextRule.text(0...SupportLimits.commentCharacters, lines: true)

    /// Holds the longest text even if every character is escaped.
    static let bodyBytesLimit = 256 << 10

    // MARK: Requests

    @Sendable static func draft(_ body: inout Body) -> SupportCases.Draft {
        SupportCases.Draft(
            subject: body.required("subject", subject),
            text: body.required("text", text, "The first message."),
            category: body.optional("category", category, "Selects the team."),
            organization: body.optional("organizationId", .id(), "The case belongs to its managers and owners."),
            attachments: body.optional("attachmentIds", AttachmentSchemas.ids, or: [])
        )
    }

    @Sendable static func post(_ body: inout Body) -> SupportCases.Post {
        var post = SupportCases.Post(
            text: body.required("text", text),
            isInternal: body.optional("internal", .flag, or: false, "For agents: hides it from requesters."),
            attachments: body.optional("attachmentIds", AttachmentSchemas.ids, or: [])
        )
        post.seen = SeenSupportCase(requester: seenRequester(&body)?.identity)
        return post
    }

    private static func seenRequester(_ body: inout Body) -> SupportParty? {
        let user = body.alternative("seenRequesterId", .id(UserID.self), "For agents: the `requesterId` that they saw.")
        let address = body.alternative(
            "seenRequesterAddress",
            .bytes(1...1_000, example: "ada@example.org"),
            "For agents: the `requesterAddress` that they saw. Ignored beside `seenRequesterId`."
        )
        // An email address and a handle with the same text have the same identity.
        return user.map(SupportParty.user) ?? address.map(SupportParty.mail)
    }

    @Sendable static func edit(_ body: inout Body) -> SupportCases.Edit {
        var edit = SupportCases.Edit()
        edit.category = update(
            body.removableChange("category", category, "Also selects the team, unless one is given.")
        )
        edit.priority = body.change("priority", .choice(SupportCase.Priority.self))
        edit.team = body.change("team", teamName)
        edit.assignee = update(body.removableChange("assigneeId", .id(UserID.self)))
        return edit
    }

    private static func update<Value>(_ change: Change<Value>) -> Value?? {
        switch change {
        case .keep: .none
        case .set(let value): .some(value)
        case .remove: .some(nil)
        }
    }

    @Sendable static func merge(_ body: inout Body) -> (target: SupportCaseID, changesRequester: Bool) {
        (
            body.required("into", .id(), "The case to continue in."),
            body.optional("changeRequester", .rareFlag, or: false, "Gives this case to the other's requester.")
        )
    }

    @Sendable static func requester(_ body: inout Body) -> SupportContact {
        SupportContact(
            body.required("requester", contact, "A user name, a mail address or a telephone number."),
            name: body.optional("name", personName, "For a person without an account.")
        )
    }

    @Sendable static func phoneCall(_ body: inout Body) -> SupportCases.PhoneCall {
        SupportCases.PhoneCall(
            from: requester(&body),
            subject: body.required("subject", subject),
            text: body.required("text", text, "What the caller said. They can read it.")
        )
    }

    @Sendable static func question(_ body: inout Body) -> SupportQuestion {
        SupportQuestion(
            email: body.required("email", .bytes(1...254, example: "ada@example.org"), "Gets the answers."),
            name: body.optional("name", personName),
            subject: body.required("subject", subject),
            text: body.required("text", text),
            language: body.optional(
                "language",
                .choice(Language.self),
                "The language of the mails. Defaults to `Accept-Language`."
            )
        )
    }

    @Sendable static func newRating(_ body: inout Body) -> SupportRating {
        SupportRating(score: Int(body.required("score", score)), comment: body.optional("comment", comment))
    }

    // MARK: Responses

    static let supportCase = ResponseSchema<SupportCase>("SupportCase", identityMembers + stateMembers)

    private static let identityMembers: [ResponseSchema<SupportCase>.Member] = [
        .id("id") { $0.id },
        .integer("number") { Int64($0.number) },
        .text("subject") { $0.subject },
        .id("requesterId", .orNull, "Null if the case has a `requesterAddress` instead.") { $0.requester.user },
        .text("requesterAddress", .orAbsent, "Their mail address, chat handle or phone number.") {
            $0.requester.address
        },
        .id("organizationId", .orNull) { $0.organization },
        .time("createdAt") { $0.createdAt },
    ]

    private static let stateMembers: [ResponseSchema<SupportCase>.Member] = [
        .choice("status", SupportCase.Status.allCases.map(\.name)) { $0.status.name },
        .text("category", .orNull) { $0.category },
        .choice("priority", SupportCase.Priority.allCases.map(\.name)) { $0.priority.name },
        .text("team") { $0.team },
        .id("assigneeId", .orNull) { $0.assignee },
        .time("answerDue", .orNull, "Null once answered, and while closed.") { $0.answerClock.due },
        .time("closeDue", .orNull, "Null while pending or closed.") { $0.closeClock.due },
        .flag("escalated", "Whether a target was missed.") { $0.isEscalated },
        .id("mergedInto", .orNull) { $0.mergedInto },
        .member("rating", rating, .orNull) { $0.rating },
        .time("updatedAt") { $0.updatedAt },
    ]

    static let message = ResponseSchema<SupportMessage>(
        "SupportMessage",
        [
            .id("id") { $0.id },
            .id("caseId", "The case that it was written in.") { $0.caseID },
            .id("authorId", .orNull, "Null if the message has an `authorAddress` instead.") { $0.author.user },
            .text("authorAddress", .orAbsent, "Their mail address or handle.") { $0.author.address },
            .text("text") { $0.text },
            .flag("internal") { $0.isInternal },
            .member("attachmentIds", ResponseSchema<[UInt64]>.list(of: .id)) { $0.attachments.map(\.rawValue) },
            .time("createdAt") { $0.createdAt },
            .member("envelope", envelope, .orAbsent) { $0.envelope },
            .member(
                "mailStatus",
                ResponseSchema<String>.choice(MailFate.allCases.map(\.name)),
                .orAbsent,
                "For agents: the fate of the mail to the requester."
            ) { $0.mailFate?.name },
        ]
    )

    private static let envelope = ResponseSchema<SupportEnvelope>(
        "SupportEnvelope",
        [
            .choice("channel", SupportEnvelope.Channel.allCases.map(\.name), "Requesters get nothing else.") {
                $0.channel.name
            },
            .id("originalId", .orAbsent, "The attachment that holds the whole mail.") { $0.original },
            .text("sentBy", .orAbsent, "`From`, if the author is the address in `Reply-To`.") { $0.sentBy },
            .member("copies", ResponseSchema<[String]>.list(of: .text)) { $0.copies },
            .text("omittedText", .orAbsent, "The beginning of what `text` leaves out of the mail.") { $0.omittedText },
            .id("loggedBy", .orAbsent, "The agent who took the call.") { $0.loggedBy },
        ]
    )

    static let heldMail = ResponseSchema<HeldMail>(
        "HeldMail",
        [
            .id("id") { $0.id },
            .choice("reason", HeldMail.Reason.allCases.map(\.name)) { $0.reason.name },
            .text("from") { $0.sender.address ?? "" },
            .text("subject") { $0.subject },
            .text("excerpt") { $0.excerpt },
            .id("caseId", .orAbsent, "The case that an agent's reply is for.") { $0.caseID },
            .id("originalId", "The attachment that holds the whole mail.") { $0.original },
            .time("createdAt") { $0.createdAt },
        ]
    )

    static let rating = ResponseSchema<SupportRating>(
        "SupportRating",
        [
            .integer("score") { Int64($0.score) },
            .text("comment", .orNull) { $0.comment },
        ]
    )

    private static let change = ResponseSchema<SupportHistoryEntry.Change>(
        "SupportChange",
        [
            .text("field") { $0.field },
            .text("value", .orNull) { $0.value },
        ]
    )

    static let historyEntry = ResponseSchema<SupportHistoryEntry>(
        "SupportHistoryEntry",
        [
            .integer("sequence") { Int64($0.sequence) },
            .choice("event", SupportCase.Event.allCases.map(\.name)) { $0.event.name },
            .choice("status", SupportCase.Status.allCases.map(\.name), "The status afterwards.") { $0.status.name },
            .id("actorId", .orNull, "Null if the change was automatic, or from an address or handle.") { $0.actor },
            .member("changes", ResponseSchema<[SupportHistoryEntry.Change]>.list(of: change)) { $0.changes },
            .time("at") { $0.at },
        ]
    )

    static let team = ResponseSchema<SupportTeam>(
        "SupportTeam",
        [
            .text("name") { $0.name },
            .member("members", ResponseSchema<[UInt64]>.list(of: .id)) { $0.members.map(\.rawValue) },
            .member("categories", ResponseSchema<[String]>.list(of: .text)) { $0.categories },
        ]
    )

    // MARK: Recorded responses

    package static func raised(_ new: SupportCase) -> RecordedResponse {
        supportCase.recorded(new, location: "/v1/support/cases/\(new.id)")
    }

    package static func changed(_ found: SupportCase) -> RecordedResponse { supportCase.recorded(found, status: 200) }

    package static func posted(_ new: SupportMessage) -> RecordedResponse {
        message.recorded(new, location: "/v1/support/cases/\(new.caseID)/messages")
    }

    package static func rated(_ new: SupportRating, _ id: SupportCaseID) -> RecordedResponse {
        rating.recorded(new, location: "/v1/support/cases/\(id)")
    }
}
