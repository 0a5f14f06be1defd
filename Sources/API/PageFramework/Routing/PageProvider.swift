package import APISiteServices

/// A web target that has pages. ``Assembly`` lists it.
package protocol PageFeature {
    static var pageGroups: [any PageGroup.Type] { get }
    /// The templates, translations and assets that the `EmbedPageFiles` plugin has found in the target.
    static var files: [(path: String, text: String)] { get }
}

/// A capability that adds to the menus. Declare the conformance in the capability's own folder; no list needs an edit.
package protocol PageProvider: Capability {
    /// The capability's entries in the site's menus.
    static var menuEntries: [MenuEntry] { get }
    /// Documented API routes that respond with pages.
    static var pageRouteGroups: [any RouteGroup.Type] { get }
}

extension PageProvider {
    package static var menuEntries: [MenuEntry] { [] }
    package static var pageRouteGroups: [any RouteGroup.Type] { [] }
}
