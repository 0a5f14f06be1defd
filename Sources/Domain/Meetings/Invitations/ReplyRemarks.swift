import DomainCalendar
import DomainCore

/// Describes to the organizers the part of a calendar's reply that was not recorded as an answer.
struct ReplyRemarks {
    private let reply: CalendarReply
    private let zone: NamedTimeZone

    init(_ reply: CalendarReply, zone: NamedTimeZone) {
        self.reply = reply
        self.zone = zone
    }

    var proposal: String {
        guard let start = reply.start else { return "Proposes a change to \(subject)." }
        let end = reply.end.map { " to " + $0.text(in: zone) } ?? ""
        return "Proposes a time for \(subject): \(start.text(in: zone))\(end)."
    }

    var noOwnAnswer: String {
        if let delegate = reply.delegate { return "Has delegated \(subject) to \(delegate)." }
        guard let other = reply.answers.first else {
            return "Not recorded: a calendar has replied without a readable answer."
        }
        return "Not recorded: \(Self.word(other.answer)) for \(subject). "
            + "The answer is from \(other.address), which is not the invited address."
    }

    func refusal(of answer: MeetingAnswer, _ error: DomainError) -> String {
        let reason =
            switch error {
            case .meetingChanged: "The time has changed since that invitation."
            case .unknownOccurrence: "That time does not identify a date of this series."
            default: "It is cancelled or over."
            }
        return "Not recorded: \(Self.word(answer)) for \(subject). \(reason)"
    }

    func following(_ answer: MeetingAnswer) -> String {
        "Has answered \(Self.word(answer)) for \(subject) and all following dates. Only the first was recorded."
    }

    private var subject: String { reply.occurrence?.text(in: zone) ?? "the meeting" }

    private static func word(_ answer: MeetingAnswer) -> String {
        switch answer {
        case .accepted: "Yes"
        case .rejected: "No"
        case .maybe: "Maybe"
        case .invited: "No answer"
        }
    }
}
