/// A guest's calendar program. It knows only the mails that it has received, and shares no code with Gala.
struct GuestCalendar {
    struct Entry: Equatable {
        let start: WallTime
        let minutes: Int
        let location: String?
        let agenda: String?
    }

    struct Instance {
        let recurrenceID: WallTime
        let entry: Entry
        /// The guest's `PARTSTAT`.
        let status: String
    }

    /// The latest message for each `UID`. A cancellation stays, so that no older request revives its event.
    private(set) var messages: [String: SchedulingMessage] = [:]

    /// Applies a message unless a later revision is known (RFC 5546, section 2.1.5).
    mutating func receive(_ message: SchedulingMessage) throws {
        if let known = messages[message.uid] {
            if (message.sequence, message.stamp) <= (known.sequence, known.stamp) { return }
            let keepsTimes = try known.instances().map(\.entry.start) == message.instances().map(\.entry.start)
            try message.require(keepsTimes || message.sequence > known.sequence, "new times have a new SEQUENCE")
        }
        messages[message.uid] = message
    }
}

extension SchedulingMessage {
    /// Returns the instances that a calendar shows, in the rule's order.
    func instances() throws -> [GuestCalendar.Instance] {
        guard method == "REQUEST" else { return [] }
        let starts = try ruleStarts()
        let excluded = master.all("EXDATE").map { WallTime($0.value) }
        let overridden = events.map { $0.time("RECURRENCE-ID") }
        try require(
            (excluded + overridden.compactMap(\.self)).allSatisfy(starts.contains),
            "every exception is an instance of the rule"
        )
        return try starts.filter { !excluded.contains($0) }.map { id in
            let own = overridden.firstIndex(of: id).map { events[$0] }
            let event = own ?? master
            guard let start = event.time("DTSTART"), let end = event.time("DTEND") else {
                throw Violation(rule: "an event has a start and an end")
            }
            let entry = GuestCalendar.Entry(
                start: own == nil ? id : start,
                minutes: end.minutes - start.minutes,
                location: event["LOCATION"],
                agenda: event["DESCRIPTION"]
            )
            let status = event.all("ATTENDEE").first?.parameters["PARTSTAT"] ?? "NEEDS-ACTION"
            return GuestCalendar.Instance(recurrenceID: id, entry: entry, status: status)
        }
    }

    /// Expands a weekly rule, or a monthly one for a weekday, that has an end.
    private func ruleStarts() throws -> [WallTime] {
        guard let first = master.time("DTSTART") else { return [] }
        guard let text = master["RRULE"] else { return [first] }
        let pairs = text.split(separator: ";").map { $0.split(separator: "=").map(String.init) }
        var rule = Dictionary(uniqueKeysWithValues: pairs.map { ($0[0], $0[1]) })
        let rhythm: Rhythm = rule["FREQ"] == "MONTHLY" ? .monthly : .weekly
        let day = (rhythm == .monthly ? "\(first.weekOfMonth)" : "") + first.weekday
        let days = rule.removeValue(forKey: "BYDAY") ?? first.weekday
        let count = rule.removeValue(forKey: "COUNT").flatMap { Int($0) }
        let until = rule.removeValue(forKey: "UNTIL").map { WallTime($0) }
        try require(days == day, "DTSTART is an instance of the rule")
        try require(rule == ["FREQ": rhythm == .monthly ? "MONTHLY" : "WEEKLY"], "\(text) is weekly or monthly")
        try require((count == nil) != (until == nil), "\(text) has one end")
        let starts = Swift.sequence(first: first) { rhythm.slot(after: $0) }
        return Array(starts.prefix(count ?? .max).prefix { $0 <= until ?? $0 })
    }

    /// Returns the mail with which a calendar answers this invitation, for one instance or for all.
    func reply(_ status: String, for instance: WallTime?, at now: WallTime) -> String {
        let organizer = master["ORGANIZER"] ?? ""
        let attendee = master["ATTENDEE"] ?? ""
        let lines: [String?] = [
            "From: \(attendee.dropFirst("mailto:".count))", "To: \(organizer.dropFirst("mailto:".count))",
            "Subject: Answer", "Auto-Submitted: auto-generated", "Content-Type: text/calendar; method=REPLY", "",
            "BEGIN:VCALENDAR", "VERSION:2.0", "METHOD:REPLY", "BEGIN:VEVENT", "UID:\(uid)", "SEQUENCE:\(sequence)",
            "DTSTAMP:\(now.basicFormat)Z", instance.map { "RECURRENCE-ID;TZID=\(WallTime.zoneName):\($0.basicFormat)" },
            "ORGANIZER:\(organizer)", "ATTENDEE;PARTSTAT=\(status):\(attendee)", "END:VEVENT", "END:VCALENDAR", "",
        ]
        return lines.compactMap(\.self).joined(separator: "\r\n")
    }
}
