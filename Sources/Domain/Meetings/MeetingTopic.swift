import DomainCalendar

/// The subject of a change that attendees can see, other than a name, a time or a place.
package enum MeetingTopic: UInt64, Hashable, Sendable, CaseIterable {
    case agenda = 1
    case minutes, files, capacity
    /// Several topics, or the reason for a cancellation.
    case details
    /// An organizer has entered the recipient's answer.
    case answer

    var name: String {
        switch self {
        case .agenda: "agenda"
        case .minutes: "minutes"
        case .files: "files"
        case .capacity: "capacity"
        case .details: "details"
        case .answer: "answer"
        }
    }

    /// Whether a calendar shows this topic, so that the email needs a calendar part.
    var isInCalendars: Bool { self == .agenda || self == .details || self == .answer }
}

extension MeetingFact.Change {
    /// Returns the announcement of the topics that have changed, or nil if none has.
    static func revision(_ topics: KeyValuePairs<MeetingTopic, Bool>, of occurrence: LocalDateTime?) -> Self? {
        let changed = topics.filter(\.value).map(\.key)
        guard let first = changed.first else { return nil }
        return .revised(changed.count == 1 ? first : .details, occurrence: occurrence)
    }
}
