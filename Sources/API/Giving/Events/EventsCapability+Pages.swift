import APIPageFramework
import APISiteServices

extension EventsCapability: PageProvider {
    static let menuEntries: [MenuEntry] = [
        MenuEntry("Events", "/console/moderation", in: .moderation, rank: 0),
        MenuEntry("Organizations", "/console/moderation/organizations", in: .moderation, rank: 10),
        MenuEntry("Users", "/console/moderation/users", in: .consolePeople, rank: 0),
    ]
}

extension EventsCapability: NoticeLinkProvider {
    /// Links to the organizers' page of the event.
    static func link(to subject: NoticeSubject, kind: String) -> String? {
        subject.type == "event" ? "/organize/\(subject.id)" : nil
    }
}
