import APIRequestHandling
import APISiteServices

/// Request and response schemas for the organizer's questions, the names on tickets and the guest list.
enum TicketGuestSchemas {
    static let questionID = IntegerRule(range: 1...Int64.max, unit: "")

    static let questions = ResponseSchema<TicketQuestions>(
        "TicketQuestions",
        about: "What the organizer asks about each ticket.",
        [
            .flag("requiresNames", "Whether each ticket needs a name.") { $0.requiresNames },
            .member("questions", .list(of: question)) { $0.questions },
        ]
    )

    private static let question = ResponseSchema<TicketQuestion>(
        "TicketQuestion",
        [
            .integer("id") { Int64($0.id) },
            .text("label") { $0.label },
            .choice("kind", TicketQuestion.Kind.allCases.map(\.name)) { $0.kind.name },
            .member("choices", .list(of: .text)) { $0.choices },
            .flag("required") { $0.isRequired },
            .id("ticketTypeId", .orAbsent, "The only type for which it is asked.") { $0.type },
        ]
    )

    static let attendee = ResponseSchema<TicketAttendee>(
        "TicketAttendee",
        about: "The person that a ticket is for.",
        [
            .text("name", .orAbsent) { $0.name },
            .member("answers", .list(of: answer)) { $0.answers },
        ]
    )

    static let answer = ResponseSchema<TicketAttendee.Answer>(
        "TicketAnswer",
        [
            .integer("questionId") { Int64($0.question) },
            .text("answer") { $0.text },
        ]
    )

    static let guest = ResponseSchema<GuestListEntry>(
        "GuestListEntry",
        about: "A ticket with what the event's team may know about its holder.",
        [
            .id("ticketId") { $0.ticket.id },
            .id("reservationId") { $0.ticket.reservation },
            .id("ticketTypeId") { $0.ticket.type },
            .choice("status", Ticket.Status.allCases.map(\.name)) { $0.ticket.status.name },
            .text("name", .orAbsent, "The name on the ticket, or that of a holder who bought or accepted it.") {
                $0.name
            },
            .text("firstName", .orAbsent) { $0.guestName?.first },
            .text("lastName", .orAbsent) { $0.guestName?.last },
            .integer("guestNumber", "Rises when another person takes the place.") { Int64($0.ticket.guestNumber) },
            .text("buyerName", .orAbsent) { $0.buyerName },
            .text("company", .orAbsent) { $0.company },
            .text("email", .orAbsent, "The holder's. For organizers.") { $0.email },
            .flag("ownEmail", "Whether the address is the guest's, and not their host's.") { $0.hasOwnAddress },
            .text("note", .orAbsent, "What staff have noted.") { $0.ticket.note },
            .flag("unpaid", "Whether the order awaits its payment.") { $0.isUnpaid },
            .member("answers", .list(of: answer), "Empty for door staff.") { $0.ticket.attendee?.answers ?? [] },
            .time("usedAt", .orAbsent, "The time of admission.") { $0.ticket.use?.at },
            .integer("table", .orAbsent, "Where the guest is seated.") { $0.ticket.tableNumber },
            .integer("paddle", .orAbsent, "The guest's own number, or else that of their party.") { $0.paddle },
        ]
    )

    static let frame = ResponseSchema<[String]>(
        "DoorFrame",
        [.member("codes", .list(of: .text), "The text of each QR code in the picture.") { $0 }]
    )

    // MARK: Bodies

    @Sendable static func readQuestions(_ body: inout Body) -> TicketQuestions {
        TicketQuestions(
            requiresNames: body.optional("requiresNames", .flag, or: false, "Whether each ticket needs a name."),
            questions: body.required("questions", .list(of: .object(readQuestion), 0...TicketQuestions.limit))
        )
    }

    @Sendable private static func readQuestion(_ body: inout Body) -> TicketQuestion {
        let choices: ListRule<TextRule> = .list(of: .text(1...100), 0...TicketQuestion.choicesLimit)
        return TicketQuestion(
            id: UInt64(body.alternative("id", questionID, "Keeps a question's answers if its label changes.") ?? 0),
            body.required("label", .text(1...200)),
            body.optional("kind", .choice(TicketQuestion.Kind.self), or: .text),
            choices: body.alternative("choices", choices, "The answers of a `choice`.") ?? [],
            isRequired: body.optional("required", .flag, or: false),
            type: body.alternative("ticketTypeId", .id(), "The only type for which it is asked.")
        )
    }

    @Sendable static func readAttendee(_ body: inout Body) -> TicketAttendee {
        TicketAttendee(
            name: body.optional("name", .text(1...TicketAttendee.nameLimit)),
            answers: body.alternative("answers", .list(of: .object(readAnswer), 0...TicketQuestions.limit)) ?? []
        )
    }

    @Sendable private static func readAnswer(_ body: inout Body) -> TicketAttendee.Answer {
        TicketAttendee.Answer(
            UInt64(body.required("questionId", questionID)),
            body.required("answer", .text(1...TicketAttendee.answerLimit), "`yes` for a ticked checkbox.")
        )
    }

    @Sendable static func readAttendees(_ body: inout Body) -> [TicketAttendee] {
        body.required(
            "attendees",
            .list(of: .object(readAttendee), 1...Int(ReservationDraft.placesLimit)),
            "One for each place, in the order of the items."
        )
    }

    @Sendable static func readFrame(_ body: inout Body) -> String {
        body.required(
            "image",
            .bytes(1...60_000, example: "/9j/4AAQ"),
            "A JPEG picture of at most 45 KB, in base64 or base64url."
        )
    }

    struct Admission: Sendable {
        let gate: String
        let nonce: String

        @Sendable static func read(_ body: inout Body) -> Self {
            Self(
                gate: body.required("gate", .text(1...100), "The door's name."),
                nonce: body.required("nonce", .text(1...64), "A retry with the same nonce has the same result.")
            )
        }
    }
}

extension TicketQuestion.Kind: NamedCase {}
