import Foundation

/// The calendar part of a mail, read without Gala's code and checked against the tables of RFC 5546.
struct SchedulingMessage {
    struct Violation: Error { let rule: String }

    struct Property {
        let name: String
        let parameters: [String: String]
        let value: String
    }

    struct Event {
        var properties: [Property] = []

        func all(_ name: String) -> [Property] { properties.filter { $0.name == name } }

        subscript(name: String) -> String? { properties.first { $0.name == name }?.value }

        func time(_ name: String) -> WallTime? { self[name].map { WallTime($0) } }
    }

    private(set) var method = ""
    private(set) var events: [Event] = []
    private var zones: Set<String> = []

    /// The event without a `RECURRENCE-ID`.
    var master: Event { events.first { $0["RECURRENCE-ID"] == nil } ?? Event() }
    var uid: String { master["UID"] ?? "" }
    var sequence: Int { master["SEQUENCE"].flatMap { Int($0) } ?? 0 }
    var stamp: String { master["DTSTAMP"] ?? "" }

    /// Returns nil for a mail without a calendar part.
    init?(mail: String) throws {
        let lines = Self.lines(Array(mail.utf8))
        guard let header = lines.firstIndex(where: { $0.hasPrefix("Content-Type: text/calendar") }) else { return nil }
        let encoded = lines[header...].drop { !$0.isEmpty }.joined().prefix { $0 != "=" && $0 != "-" }
        let padding = String(repeating: "=", count: (4 - encoded.utf8.count % 4) % 4)
        guard let data = Data(base64Encoded: encoded + padding) else { throw Violation(rule: "the part is Base64") }
        var unfolded: [String] = []
        for line in Self.lines(Array(data)) where !line.isEmpty {
            try require(line.utf8.count <= 75, "a line has at most 75 bytes")
            unfolded.append(line.hasPrefix(" ") ? (unfolded.popLast() ?? "") + line.dropFirst() : line)
        }
        read(unfolded.map(Self.property))
        try require(lines[header].hasSuffix("method=" + method), "the media type names the method")
        try check()
    }

    private static func lines(_ bytes: [UInt8]) -> [String] {
        bytes.split(separator: 10, omittingEmptySubsequences: false).map {
            String(decoding: $0.dropLast(), as: UTF8.self)
        }
    }

    /// The tests use no names with a colon or a semicolon, which would be quoted.
    private static func property(_ line: String) -> Property {
        let head = line.prefix { $0 != ":" }
        let pieces = head.split(separator: ";").map { $0.split(separator: "=").map(String.init) }
        let parameters = Dictionary(uniqueKeysWithValues: pieces.dropFirst().map { ($0[0], $0[1]) })
        return Property(name: pieces[0][0], parameters: parameters, value: String(line[head.endIndex...].dropFirst()))
    }

    private mutating func read(_ properties: [Property]) {
        var isInEvent = false
        for property in properties {
            switch (property.name, property.value) {
            case ("METHOD", let value): method = value
            case ("TZID", let value): zones.insert(value)
            case ("BEGIN", "VEVENT"):
                isInEvent = true
                events.append(Event())
            case ("END", "VEVENT"): isInEvent = false
            default: if isInEvent { events[events.count - 1].properties.append(property) }
            }
        }
    }

    /// Sections 3.2.2 and 3.2.5.
    private func check() throws {
        try require(["REQUEST", "CANCEL"].contains(method) && !events.isEmpty, "it requests or cancels an event")
        try require(Set(events.map { $0["RECURRENCE-ID"] }).count == events.count, "an instance has one event")
        try require(method == "REQUEST" || events.count == 1, "the cancellation of a series has no RECURRENCE-ID")
        let required = ["ATTENDEE", "DTSTAMP", "ORGANIZER", "SEQUENCE", "UID", "DTSTART", "SUMMARY"]
        for event in events {
            let names = event.properties.map(\.name).filter { $0 != "EXDATE" }
            try require(Set(names).count == names.count, "no property is repeated")
            try require(required.allSatisfy(names.contains), "an event has \(required)")
            try require(event["UID"] == uid, "all events have one UID")
            try require(event["DTEND"] == nil || event["DURATION"] == nil, "an event has one end")
            let status = method == "CANCEL" ? "CANCELLED" : "CONFIRMED"
            try require([nil, status].contains(event["STATUS"]), "STATUS fits the method")
            let used = event.properties.compactMap { $0.parameters["TZID"] }
            try require(zones.isSuperset(of: used), "every zone is defined")
            try require(used.allSatisfy { $0 == WallTime.zoneName }, "times are in the meeting's zone")
        }
    }

    func require(_ condition: Bool, _ rule: @autoclosure () -> String) throws {
        if !condition { throw Violation(rule: rule()) }
    }
}
