import DomainCore

/// Going live copies no meetings or calendar subscriptions from a rehearsal.
extension MeetingsCapability: CarryOverProvider {
    package static let tablesToSetUpAgain = ["calendar-feeds": "calendar subscriptions", "meetings": "meetings"]

    package static let droppedTables = [
        "calendar-replies", "meeting-timers", "occurrence-notes", "meeting-attendees", "meeting-guests",
        "meeting-answer-counts", "meetings-of-users", "meeting-feedback", "meeting-feedback-links",
        "meeting-feedback-totals", "meeting-guest-allowances", "attendee-messages", "meeting-held-agendas",
    ]
}
