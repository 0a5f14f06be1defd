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
    /// Links the notifications for organizers to their page of the event. Those for its guests belong to the tickets.
    static func link(to subject: NoticeSubject, kind: String) -> String? {
        subject.type == "event" && ["event-hidden", "event-shown"].contains(kind) ? "/organize/\(subject.id)" : nil
    }
}
