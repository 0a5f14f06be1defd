import DomainCalendar
import DomainCore

/// One `VEVENT` of an iTIP `REPLY` or `COUNTER` (RFC 5546, sections 3.2.3 and 3.2.7): an answer, or a proposed change,
/// for a meeting or an occurrence.
struct CalendarReply: Hashable {
    var uid = ""
    var isCounter = false
    var sequence: UInt64?
    /// The replying program's clock.
    var stamp: Instant?
    var occurrence: CalendarTime?
    /// Whether the `RECURRENCE-ID` has `RANGE=THISANDFUTURE`.
    var includesFollowing = false
    var start: CalendarTime?
    var end: CalendarTime?
    /// The attendees who have answered. There should be one, but some programs repeat everybody they know.
    var answers: [Answer] = []
    /// The address to which the attendee has delegated the invitation.
    var delegate: String?
    /// The note that the attendee typed with their answer.
    var comment: String?
    private var isMalformed = false

    struct Answer: Hashable {
        /// In lowercase, without `mailto:`.
        let address: String
        let answer: MeetingAnswer
    }

    private static let maxBytes = 1 << 20

    /// Returns the events of an iCalendar object, or none unless it is a `REPLY` or a `COUNTER`.
    ///
    /// A `COUNTER` has no answers. Neither has an event with a malformed `SEQUENCE` or `RECURRENCE-ID`, because they
    /// could count for the wrong time.
    static func parse(_ text: String) -> [CalendarReply] {
        guard text.utf8.count <= maxBytes else { return [] }
        let lines = ContentLine.lines(of: text)
        let method = lines.first { $0.name == "METHOD" }?.value.uppercased()
        guard method == "REPLY" || method == "COUNTER" else { return [] }
        let offsets = CalendarTime.zoneOffsets(in: lines)
        var replies: [CalendarReply] = []
        var open: [String] = []
        var current = CalendarReply()
        for line in lines {
            let isInEvent = open.count == 2 && open[1] == "VEVENT"
            switch line.name {
            case "BEGIN":
                open.append(line.value.uppercased())
                if open.count == 2 { current = CalendarReply() }
            case "END":
                _ = open.popLast()
                guard isInEvent else { continue }
                current.isCounter = method == "COUNTER"
                if current.isCounter || current.isMalformed { current.answers = [] }
                replies.append(current)
            default: if isInEvent { current.read(line, offsets) }
            }
        }
        return replies
    }

    private mutating func read(_ line: ContentLine, _ offsets: [String: Int]) {
        switch line.name {
        case "UID": uid = line.value
        case "COMMENT": comment = Self.unescaped(line.value) ?? comment
        case "DTSTAMP": stamp = Instant(basicFormat: line.value)
        case "DTSTART": start = CalendarTime(line, zoneOffsets: offsets)
        case "DTEND": end = CalendarTime(line, zoneOffsets: offsets)
        case "SEQUENCE":
            sequence = UInt64(line.value)
            if sequence == nil { isMalformed = true }
        case "RECURRENCE-ID":
            occurrence = CalendarTime(line, zoneOffsets: offsets)
            includesFollowing = line.parameters["RANGE"]?.uppercased() == "THISANDFUTURE"
            if occurrence == nil { isMalformed = true }
        case "ATTENDEE": read(attendee: line)
        default: break
        }
    }

    private mutating func read(attendee line: ContentLine) {
        // Google Calendar has the note here.
        comment = comment ?? line.parameters["X-RESPONSE-COMMENT"].flatMap(Self.unescaped)
        delegate = delegate ?? line.parameters["DELEGATED-TO"].map(Self.address)
        let status = line.parameters["PARTSTAT"]?.uppercased()
        guard let answer = MeetingAnswer.allCases.first(where: { $0.participationStatus == status }), answer != .invited
        else { return }
        answers.append(Answer(address: Self.address(line.value), answer: answer))
    }

    private static func address(_ uri: String) -> String { String(uri.lowercased().trimmingPrefix("mailto:")) }

    /// Decodes a `TEXT` value. Returns nil for a blank one.
    private static func unescaped(_ value: String) -> String? {
        var text = ""
        var rest = value[...]
        while let next = rest.popFirst() {
            let escaped = next == "\\" ? rest.popFirst() : nil
            text.append(escaped == "n" || escaped == "N" ? "\n" : escaped ?? next)
        }
        while text.last?.isWhitespace == true { text.removeLast() }
        return text.isEmpty ? nil : text
    }
}
