import DomainCore

/// Checks that an event has claimed its slug, and that events and their picture files refer to each other.
struct PresentationRule: VerificationRule {
    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        switch item.table {
        case .events:
            let event: Event = try item.record()
            if let slug = event.details.slug, !event.slugs.contains(slug) {
                report.breach("event-slug", "event \(event.id) has not claimed its slug")
            }
            return Self.files(of: event)
        case .eventPictures:
            var key = item.key
            let id = EventID(try key.number())
            let digest = try item.record(PictureContent.self).digest
            return [
                Expectation("event-picture", EventKeys.event(id), "event \(id), which has a picture file,") {
                    (event: Event) in event.picture?.digest == digest
                }
            ]
        default: return nil
        }
    }

    private static func files(of event: Event) -> [Expectation] {
        guard event.picture != nil else { return [] }
        return EventPicture.Size.allCases.map { size in
            Expectation("event-picture", EventPicture.key(size, of: event.id)) {
                $0 == nil ? "the \(size.rawValue) picture of event \(event.id) is missing" : nil
            }
        }
    }
}
