internal import APIKit
internal import Domain

extension EventsCapability: PageProvider {
    static let pageGroups: [any PageGroup.Type] = [
        EventPages.self, StoryPages.self, SharedCausePages.self, ModerationPages.self,
    ]
}
