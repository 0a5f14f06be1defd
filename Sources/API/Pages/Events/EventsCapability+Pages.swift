internal import APIKit
internal import Domain

extension EventsCapability: PageProvider {
    static let pageGroups: [any PageGroup.Type] = [
        EventPages.self, StoryPages.self, MovePages.self, SharedCausePages.self, ModerationPages.self,
    ]
    static let menuEntries: [MenuEntry] = [
        MenuEntry("Events", "/console/moderation", in: .moderation, rank: 0),
        MenuEntry("Organizations", "/console/moderation/organizations", in: .moderation, rank: 10),
        MenuEntry("Users", "/console/moderation/users", in: .consolePeople, rank: 0),
    ]
}
