internal import DomainCore

/// Checks that events and their slugs and picture files refer to each other.
struct PresentationRule: VerificationRule {
    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation] {
        switch item.table {
        case .events:
            let event: Event = try item.record()
            if let slug = event.details.slug, !event.slugs.contains(slug) {
                report.breach("event-slug", "event \(event.id) has not claimed its slug")
            }
            return Self.slugs(of: event) + Self.files(of: event)
        case .eventSlugs:
            let id = try item.record(EventListing.self).id
            return [
                Expectation("event-slug", EventKeys.event(id), "event \(id), which a slug names,") { (event: Event) in
                    event.slugs.contains { (try? item.require(EventSlug.key($0))) != nil }
                }
            ]
        case .eventPictures:
            var key = item.key
            let (id, digest) = (EventID(try key.number()), try item.record(PictureContent.self).digest)
            return [
                Expectation("event-picture", EventKeys.event(id), "event \(id), which has a picture file,") {
                    (event: Event) in event.picture?.digest == digest
                }
            ]
        default: return []
        }
    }

    private static func slugs(of event: Event) -> [Expectation] {
        event.slugs.map { slug in
            Expectation("event-slug", EventSlug.key(slug), "the slug \(slug) of event \(event.id)") {
                (entry: EventListing) in entry.id == event.id
            }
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
