package import APIPageFramework
package import APISiteServices

/// What the pages of a cause and of an event have in common, for the partials `event-cover` and `event-story`.
package struct EventPresentation: Sendable {
    let cover: EventCover
    /// Trusted markup.
    let storyHTML: String?
    let share: ShareLinks?
    /// The event's id if it is a draft, which only organizers and admins see.
    let draft: String?

    /// - Parameter scene: See ``EventCover``.
    package init(_ event: Event, site: String, scene: String? = nil) {
        cover = EventCover(event, scene: scene)
        storyHTML = event.details.story.map(StoryMarkup.html)
        share = ShareLinks(event, site: site)
        draft = event.isDraft ? event.id.description : nil
    }
}

extension PageContent {
    /// Returns the content with a link preview of an event.
    package func previewing(_ event: Event, at path: String, site: String) -> PageContent {
        let image = event.picture.map {
            LinkPreview.Image(url: site + EventCover(event).large, width: $0.width, height: $0.height)
        }
        var content = self
        content.preview = LinkPreview(url: site + path, image: image)
        return content
    }
}
