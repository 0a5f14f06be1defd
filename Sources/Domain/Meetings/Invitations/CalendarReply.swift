internal import DomainCalendar
internal import DomainCore

/// One `VEVENT` of an iTIP `REPLY` (RFC 5546, section 3.2.3): an attendee's answer for a meeting or an occurrence.
struct CalendarReply: Hashable {
    /// A `RECURRENCE-ID`.
    enum Occurrence: Hashable {
        case instant(Instant)
        /// A day in the meeting's zone, because the value has no time, no zone, or a zone with a Windows name.
        case day(CalendarDate)
    }

    var uid = ""
    var sequence: UInt64?
    /// The replying program's clock.
    var stamp: Instant?
    var occurrence: Occurrence?
    /// The attendees who have answered. There should be one, but some programs repeat everybody they know.
    var answers: [Answer] = []
    /// The note that the attendee typed with their answer.
    var comment: String?

    struct Answer: Hashable {
        /// In lowercase, without `mailto:`.
        let address: String
        let answer: MeetingAnswer
    }

    private static let maxBytes = 1 << 20
    private static let maxEvents = 20

    /// Returns the answers in an iCalendar object, or none unless it is a `REPLY`. A `VEVENT` with a malformed
    /// `SEQUENCE` or `RECURRENCE-ID` is left out, so that it cannot count for the wrong time.
    static func parse(_ text: String) -> [CalendarReply] {
        guard text.utf8.count <= maxBytes else { return [] }
        var replies: [CalendarReply] = []
        var open: [String] = []
        var current: CalendarReply?
        var isReply = false
        for line in ContentLine.lines(of: text) {
            let isInEvent = open.count == 2 && open[1] == "VEVENT"
            switch line.name {
            case "BEGIN":
                open.append(line.value.uppercased())
                if open.count == 2 { current = CalendarReply() }
            case "END":
                if isInEvent, let current, !current.answers.isEmpty { replies.append(current) }
                _ = open.popLast()
            case "METHOD" where open.count == 1: isReply = line.value.uppercased() == "REPLY"
            default: if isInEvent, current?.read(line) == false { current = nil }
            }
        }
        return isReply ? Array(replies.prefix(maxEvents)) : []
    }

    /// Returns false if the property is malformed and the answer depends on it.
    private mutating func read(_ line: ContentLine) -> Bool {
        switch line.name {
        case "UID": uid = line.value
        case "COMMENT": comment = Self.unescaped(line.value) ?? comment
        case "DTSTAMP": stamp = Instant(basicFormat: line.value)
        case "SEQUENCE":
            sequence = UInt64(line.value)
            return sequence != nil
        case "RECURRENCE-ID":
            occurrence = Self.occurrence(line)
            return occurrence != nil
        case "ATTENDEE":
            let status = line.parameters["PARTSTAT"]?.uppercased()
            guard let answer = MeetingAnswer.allCases.first(where: { $0.participationStatus == status }),
                answer != .invited
            else { break }
            // Google Calendar has the note here.
            comment = comment ?? line.parameters["X-RESPONSE-COMMENT"].flatMap(Self.unescaped)
            answers.append(Answer(address: String(line.value.lowercased().trimmingPrefix("mailto:")), answer: answer))
        default: break
        }
        return true
    }

    /// Decodes a `TEXT` value. Returns nil for a blank one.
    private static func unescaped(_ value: String) -> String? {
        var (text, rest) = ("", value[...])
        while let next = rest.popFirst() {
            let escaped = next == "\\" ? rest.popFirst() : nil
            text.append(escaped == "n" || escaped == "N" ? "\n" : escaped ?? next)
        }
        while text.last?.isWhitespace == true { text.removeLast() }
        return text.isEmpty ? nil : text
    }

    private static func occurrence(_ line: ContentLine) -> Occurrence? {
        if let instant = Instant(basicFormat: line.value) { return .instant(instant) }
        guard let local = LocalDateTime(line.value) else {
            return LocalDateTime(line.value + "T0000").map { .day($0.date) }
        }
        guard let zone = line.parameters["TZID"].flatMap({ NamedTimeZone($0) }) else { return .day(local.date) }
        return .instant(zone.instant(of: local))
    }
}

extension CalendarReply.Occurrence {
    /// Returns the local time that a series gives this occurrence. The series may not contain it.
    ///
    /// A series has at most one occurrence a day, so the day identifies it even if the program resolves a skipped or
    /// repeated time differently.
    func local(in series: OccurrenceSeries) -> LocalDateTime {
        switch self {
        case .day(let date): return LocalDateTime(date, minute: series.start.minuteOfDay)
        case .instant(let instant):
            let shown = series.zone.localTime(at: instant)
            let nearest = shown.adding(minutes: 720 - series.start.minuteOfDay)
            return LocalDateTime(nearest.date, minute: series.start.minuteOfDay)
        }
    }
}

/// An unfolded line: `NAME;PARAMETER=VALUE:VALUE`. Names are in uppercase.
private struct ContentLine {
    let name: String
    private(set) var parameters: [String: String] = [:]
    let value: String

    /// Accepts LF as well as CRLF, and skips lines without a value.
    static func lines(of text: String) -> [ContentLine] {
        var unfolded: [[UInt8]] = []
        let bytes = text.unicodeScalars.first == "\u{FEFF}" ? text.utf8.dropFirst(3) : text.utf8[...]
        for line in Array(bytes).split(whereSeparator: { $0 == 10 || $0 == 13 }) {
            if line.first == 32 || line.first == 9, !unfolded.isEmpty {
                unfolded[unfolded.count - 1] += line.dropFirst()
            } else {
                unfolded.append(Array(line))
            }
        }
        return unfolded.compactMap(ContentLine.init)
    }

    private init?(_ bytes: [UInt8]) {
        var pieces: [[UInt8]] = [[]]
        var rest = bytes[...]
        var isQuoted = false
        while true {
            guard let byte = rest.popFirst() else { return nil }
            if byte == UInt8(ascii: ":"), !isQuoted { break }
            switch byte {
            case UInt8(ascii: "\""): isQuoted.toggle()
            case UInt8(ascii: ";") where !isQuoted: pieces.append([])
            default: pieces[pieces.count - 1].append(byte)
            }
        }
        while rest.last == 32 || rest.last == 9 { rest.removeLast() }
        name = String(decoding: pieces[0], as: UTF8.self).uppercased()
        value = String(decoding: rest, as: UTF8.self)
        for piece in pieces.dropFirst() {
            let pair = piece.split(separator: UInt8(ascii: "="), maxSplits: 1).map {
                String(decoding: $0, as: UTF8.self)
            }
            if pair.count == 2 { parameters[pair[0].uppercased()] = pair[1] }
        }
    }
}
