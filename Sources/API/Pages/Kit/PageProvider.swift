internal import APIKit
internal import APIRoutes
internal import Domain

/// A capability that has pages. Declare the conformance in the capability's own folder; no list needs an edit.
protocol PageProvider: Capability {
    static var pageGroups: [any PageGroup.Type] { get }
    /// The capability's entries in the site's menus.
    static var menuEntries: [MenuEntry] { get }
    /// Documented API routes that respond with pages, and so cannot be declared in `APIRoutes`.
    static var pageRouteGroups: [any RouteGroup.Type] { get }
}

extension PageProvider {
    static var pageGroups: [any PageGroup.Type] { [] }
    static var menuEntries: [MenuEntry] { [] }
    static var pageRouteGroups: [any RouteGroup.Type] { [] }
}
