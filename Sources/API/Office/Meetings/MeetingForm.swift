import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainMeetings

/// The fields of the meeting editor. Agenda, minutes and files have a form of their own.
enum MeetingForm {
    static func read(_ form: inout Form) -> MeetingDetails {
        let name = form.required("name", "Name", .text(MeetingLimits.nameCharacters))
        let start = form.meetingStart()
        let duration = form.meetingDuration()
        let zone = form.text("timeZone").flatMap { NamedTimeZone($0.replacing(" ", with: "_")) }
        if zone == nil {
            form.refuse("timeZone", "Time zone", "Please enter a time zone such as Europe/Berlin or America/New_York.")
        }
        var details = MeetingDetails(
            name: name,
            start: start ?? LocalDateTime(minutesSince1970: 0),
            timeZone: (zone ?? .utc).name
        )
        details.durationMinutes = duration
        details.recurrence = RecurrencePicker.read(&form, start: start, zone: zone ?? .utc)
        (details.location, details.link) = form.meetingPlace()
        details.capacity = form.number("capacity", "Capacity", MeetingLimits.capacity).map { Int($0) }
        if details.capacity != nil, details.recurrence != nil {
            form.refuse("capacity", "Capacity", "Only a meeting that does not repeat can have a capacity.")
        }
        details.reminderMinutes = form.number("reminder", "Reminder", MeetingLimits.reminderMinutes).map { Int($0) }
        return details
    }

    /// Fills in the stored values.
    static func suggest(_ details: MeetingDetails, in form: inout Form) {
        form.suggest(details.name, for: "name")
        form.suggestMeetingTime(details.start, minutes: details.durationMinutes)
        form.suggest(details.timeZone, for: "timeZone")
        let zone = NamedTimeZone(storedOrUTC: details.timeZone)
        RecurrencePicker.suggest(details.recurrence, start: details.start, zone: zone, in: &form)
        form.suggest(details.location, for: "location")
        form.suggest(details.link, for: "link")
        form.suggest(details.capacity.map { "\($0)" }, for: "capacity")
        form.suggest(details.reminderMinutes.map { "\($0)" }, for: "reminder")
    }

    /// Returns `old` with the fields of the editor replaced.
    static func merge(_ entered: MeetingDetails, into old: MeetingDetails, for visitor: Visitor) -> MeetingDetails {
        var new = entered
        new.agenda = old.agenda
        new.minutes = old.minutes
        new.attachments = old.attachments
        // The picker cannot express every rule exactly. If it was not touched, the rule stays as it is.
        var untouched = Form(for: visitor)
        suggest(old, in: &untouched)
        let shown = read(&untouched).recurrence
        guard new.timeZone == old.timeZone else { return new }
        if new.start == old.start, shown == new.recurrence {
            new.recurrence = old.recurrence
        } else if shown?.end == new.recurrence?.end, case .until(let end)? = old.recurrence?.end {
            // An untouched end stays too, if it means the same last day at the old and the new time.
            let minute = NamedTimeZone(storedOrUTC: old.timeZone).localTime(at: end).minuteOfDay
            if minute >= max(old.start.minuteOfDay, new.start.minuteOfDay) { new.recurrence?.end = .until(end) }
        }
        return new
    }

    struct Option: Sendable {
        let value: String
        let text: String
        let isChosen: Bool
    }

    /// Returns the usual reminders, and the form's own if it is none of them.
    static func reminders(in form: Form) -> [Option] {
        var all = [
            ("", "None"), ("15", "15 minutes before"), ("60", "An hour before"), ("1440", "A day before"),
            ("2880", "Two days before"), ("10080", "A week before"),
        ]
        let chosen = form.text("reminder") ?? ""
        if !all.contains(where: { $0.0 == chosen }) { all.append((chosen, "\(chosen) minutes before")) }
        return all.map { Option(value: $0, text: $1, isChosen: $0 == chosen) }
    }
}

/// Fields that the editors of a meeting and of an occurrence share.
extension Form {
    mutating func suggestMeetingTime(_ start: LocalDateTime, minutes: Int) {
        suggest(start.description, for: "start")
        suggest("\(minutes)", for: "duration")
        describe("start", label: "Begins", text: start.description.replacing("T", with: " "))
        describe("duration", label: "Length in minutes")
    }

    mutating func meetingStart() -> LocalDateTime? {
        let start = text("start").flatMap { LocalDateTime($0) }
        if start == nil { refuse("start", "Begins", "Please use the format 2027-06-12 19:00.") }
        return start
    }

    mutating func meetingDuration() -> Int {
        Int(requiredNumber("duration", "Length in minutes", MeetingLimits.durationMinutes))
    }

    mutating func meetingPlace() -> (location: String?, link: String?) {
        let location = optional("location", "Location", .text(MeetingLimits.locationCharacters))
        guard let typed = text("link") else { return (location, nil) }
        let link = typed.contains("://") || !typed.contains(".") ? typed : "https://" + typed
        if !MeetingLimits.isLink(link) { refuse("link", "Link", "Please enter an address that begins with https://.") }
        return (location, link)
    }

    mutating func meetingCancelReason() -> String? {
        optional("reason", "Reason", .text(MeetingLimits.reasonCharacters))
    }

    mutating func meetingNotes(_ name: String, _ label: String) -> String? {
        optional(name, label, PastedTextRule(MeetingLimits.notesCharacters))
    }
}
