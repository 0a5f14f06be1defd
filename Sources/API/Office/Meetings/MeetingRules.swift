import APIRequestHandling
import APISiteServices
import DomainMeetings

/// A date and time without an offset.
struct MeetingTimeRule: Rule {
    var schema: Schema {
        .string(
            pattern: "^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}(:00)?$",
            words: "local time such as 2027-03-28T10:00"
        )
    }
    var example: JSONInput { .string("2027-03-30T10:00") }

    func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> LocalDateTime? {
        guard let text = input.plainText(&errors, bytes: 1...64) else { return nil }
        if let time = LocalDateTime(text) { return time }
        errors.add("must be a local time without an offset, such as 2027-03-28T10:00")
        return nil
    }
}

struct MeetingLinkRule: Rule {
    var schema: Schema { .string(length: MeetingLimits.linkCharacters, format: "uri", words: "https URL") }
    var example: JSONInput { .string("https://meet.example.org/board") }

    func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> String? {
        guard let text = input.plainText(&errors)?.trimmed else { return nil }
        if MeetingLimits.isLink(text) { return text }
        errors.add("must be an https URL of at most 2000 characters", code: "no-https-url")
        return nil
    }
}

/// The text of a recurrence rule. It is parsed later, because an unsupported rule has a problem code of its own.
struct RecurrenceTextRule: Rule {
    var schema: Schema { .string(words: "RRULE") }
    var example: JSONInput { .string("FREQ=WEEKLY;BYDAY=TU;COUNT=10") }

    func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> String? { input.plainText(&errors) }
}

/// The answers that an attendee can give.
enum GivenAnswer: String, NamedCase {
    case accepted, rejected, maybe

    var name: String { rawValue }

    var answer: MeetingAnswer {
        switch self {
        case .accepted: .accepted
        case .rejected: .rejected
        case .maybe: .maybe
        }
    }
}

extension Meeting.Status: NamedCase {}
