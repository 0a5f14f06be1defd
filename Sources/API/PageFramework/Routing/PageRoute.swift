package import APIRequestHandling
package import APISiteServices
import HTTPTypes
import Hummingbird
import Synchronization

/// A route that serves a web page. A page consists of a template in its capability's `Templates` folder, and a route that
/// declares its access level and supplies the template's data:
///
///     struct PledgePages: SimplePageGroup {
///         let platform: Platform
///         private var pledges: Pledges { platform.pledges }
///
///         var routes: [PageRoute] {
///             [
///                 PageRoute("/pledges/{pledge}", for: .users, performing: [.changePledge], show: show) { call in
///                     let change = try call.read(PledgeChange.read)
///                     try await pledges.change(call.id("pledge"), change, by: call.user())
///                     return .redirect("/me")
///                 }
///             ]
///         }
///
///         private struct View { let amount: String }
///
///         @Sendable private func show(_ call: PageCall) async throws -> PageReply {
///             let pledge = try await pledges.pledge(call.id("pledge"), of: call.user())
///             var form = call.form
///             form.suggest(pledge.note, for: "note")
///             return .page("pledge", View(amount: MoneyText.short(pledge.money)), title: "Your pledge", form: form)
///         }
///     }
///
/// Then list the group in its target's ``PageFeature``. Conventions:
///
/// - **Forms** are written `<form method="post">{{>secrets}}…`. They need no script and post to their page's URL. Reply
///   with `.redirect` after a change, so that a reload does not repeat it.
/// - **Access.** `for:` and `guests:` say who may open the page. A form lists the API's routes whose operations it
///   performs in `performing:`, and inherits their access rules. See ``inheritingAccess(from:)``.
/// - **Idempotency.** Every request that moves money or stock must use ``PageCall/key(for:_:)`` or
///   ``PageCall/key(for:choosing:)``, which derive a key from the form's attempt id. A double click, a reload and the
///   back button all resend the same id.
/// - **Validation errors** appear next to their fields, and the input is preserved. `call.read` throws if a field
///   breaks its rule; a service's rejection appears above the fields. `show` then runs again, with ``PageCall/form`` as
///   submitted.
/// - **Reads** of a GET share one snapshot and its cache, so `show` may call several services for the same records. It
///   must follow the rules of ``ReadScope``, as must the handler of a form that admits guests.
/// - **Navigation** is drawn by the layout. A ``MenuEntry`` lists the page in a menu.
/// - **Sign-in.** A visitor who must sign in first returns to the page, with the fields listed in `keeping`.
/// - **Texts** for donors and guests are marked for translation: `[[…]]` in templates, `tr("…")` in Swift.
/// - **Other errors** are rendered as error pages. Handlers throw the same errors as API routes.
package struct PageRoute: Sendable {
    package typealias Handler = @Sendable (PageCall) async throws -> PageReply
    /// Returns the organization of the record in a page's path, or nil if there is no such record.
    package typealias OrganizationLookup = @Sendable (PageCall) async throws -> OrganizationID?

    /// The access level of a page or a form, from the widest to the strictest.
    package enum Access: Comparable, Sendable {
        case everybody
        /// Signed-in visitors, and guests with the pass that ``PageRoute/guestAccess`` names.
        case users
        /// Signed-in visitors, except operator accounts.
        case sessions
        case admins
    }

    /// The router's path pattern, such as `/causes/{event}`.
    package let path: String
    let access: Access
    /// The pass with which a guest counts as a user. If nil, a guest is an anonymous visitor.
    var guestAccess: GuestAccess?
    /// The access level for submitting the form.
    var sending: Access
    /// The API's routes whose operations the form performs.
    let performed: [Endpoint]
    /// The limits per client address that the form shares with those routes.
    var addressLimits: [RateLimiter] = []
    /// The fields that are preserved across sign-in.
    let kept: [String]
    /// See ``drafting(_:)``.
    var drafted: [String] = []
    /// The GET handler; nil if the route only receives forms from other pages.
    package let show: Handler?
    /// The POST handler; nil if the page has no form.
    package let send: Handler?
    /// Stores the form's files; nil if the form has none. See ``acceptingFiles(_:)``.
    var attachments: Attachments?
    /// See ``admittingGuests()``.
    var admitsGuests = false
    /// See ``admittingRepetitions(by:)``.
    var repeatedKey: (@Sendable (PageCall) throws -> RequestKey)?
    /// Whether a GET runs in a ``ReadScope``. See ``readingAfresh``.
    private(set) var sharesReads: Bool
    /// The size limit of a form whose files go to the handler. See ``acceptingUpload(bytesLimit:)``.
    var uploadBytesLimit: Int?
    /// Whether the page follows the visitor's language.
    private(set) var isTranslated: Bool
    /// The menu entries under which the page is shown.
    let menuEntries: [MenuEntry]
    /// See ``sharedWithManagers(of:)``.
    private(set) var organization: OrganizationLookup?

    /// Returns the same route, for a record that both a customer and an organization's managers open. The managers get
    /// it like their other pages: in English, and with the organization's menu. The handlers still check access.
    package func sharedWithManagers(of organization: @escaping OrganizationLookup) -> PageRoute {
        var route = self
        route.organization = organization
        return route
    }

    /// The same route, always in English. Most such routes need only their path; see ``PageLanguage``.
    package var inEnglish: PageRoute {
        var route = self
        route.isTranslated = false
        return route
    }

    /// The same route, whose GET runs outside a ``ReadScope``, so that each of its steps takes a new snapshot.
    ///
    /// Use it if the handler streams its response, or waits for something that does not renew the scope. Most such routes
    /// need only their path: it names a file, or ends in one of ``streamNames``.
    package var readingAfresh: PageRoute {
        var route = self
        route.sharesReads = false
        return route
    }

    private static let streamNames: Set<Substring> = ["export", "feed", "file", "live"]

    private static func isStream(_ path: String) -> Bool {
        let name = path.split(separator: "/").last ?? ""
        return name.contains(".") || path.contains("/files/") || streamNames.contains(name)
    }

    /// Creates a page route.
    ///
    /// - Parameters:
    ///   - sending: The access level of a form that performs no route's operation; nil means the same as `access`.
    ///   - kept: The fields to preserve across sign-in. They travel in the URL, so never list a secret. A URL that
    ///     contains them prefills the form.
    ///   - performed: The API's routes whose operations the form performs.
    ///   - show: Renders the page.
    ///   - send: Handles the form; nil if the page has none.
    package init(
        _ path: String,
        for access: Access = .everybody,
        guests: GuestAccess? = nil,
        sending: Access? = nil,
        keeping kept: [String] = [],
        performing performed: [Endpoint] = [],
        show: @escaping Handler,
        send: Handler? = nil
    ) {
        self.path = path
        self.access = access
        guestAccess = guests
        self.sending = sending ?? access
        self.performed = performed
        self.kept = kept
        self.show = show
        self.send = send
        sharesReads = !Self.isStream(path)
        isTranslated = PageLanguage.isTranslated(path)
        menuEntries = MenuEntry.covering(path)
    }

    /// Creates a POST-only route for a form or button on another page.
    ///
    /// - Parameters:
    ///   - access: The access level, unless one of the `performed` routes has a stricter one.
    ///   - guests: The guests' pass, for a form that performs no route's operation.
    ///   - performed: The API's routes whose operations the form performs.
    ///   - send: Handles the form. Its errors are rendered as error pages.
    package init(
        sendingTo path: String,
        for access: Access = .users,
        guests: GuestAccess? = nil,
        performing performed: [Endpoint] = [],
        _ send: @escaping Handler
    ) {
        self.path = path
        self.access = access
        guestAccess = guests
        sending = access
        self.performed = performed
        kept = []
        show = nil
        self.send = send
        sharesReads = false
        isTranslated = PageLanguage.isTranslated(path)
        menuEntries = MenuEntry.covering(path)
    }
}

/// Pages of one kind. A target lists its groups in ``PageFeature/pageGroups``.
package protocol PageGroup: Sendable {
    /// Returns nil if the node lacks a service that the group needs.
    init?(_ services: PageServices)

    var routes: [PageRoute] { get }
}

/// Pages that exist only on a node with a ``Platform``.
package protocol PlatformPageGroup: PageGroup {
    init?(_ services: PageServices, _ platform: Platform)
}

extension PlatformPageGroup {
    package init?(_ services: PageServices) {
        guard let platform = services.platform else { return nil }
        self.init(services, platform)
    }
}

/// Pages whose only dependency is the ``Platform``. A struct's memberwise initializer meets the requirement.
package protocol SimplePageGroup: PlatformPageGroup {
    init(platform: Platform)
}

extension SimplePageGroup {
    package init(_ services: PageServices, _ platform: Platform) { self.init(platform: platform) }
}

/// The pages' dependencies: the same services that the API routes use.
package final class PageServices: Sendable {
    package let api: APIServices
    /// The API's route groups, for their set-up checks.
    package let groups: [any RouteGroup]
    /// The declarations of the API's routes, from which forms inherit their access rules.
    package let declarations: [Endpoint: Operation]
    package let sessions: PageSessions
    package let inspector: any ClusterInspector
    package let operations: any ClusterOperator
    package let bodies: RequestBodies
    private let instances = Mutex<[ObjectIdentifier: any Sendable]>([:])

    package init(
        api: APIServices,
        groups: [any RouteGroup],
        declarations: [Endpoint: Operation],
        sessions: PageSessions,
        inspector: any ClusterInspector,
        operations: any ClusterOperator,
        bodies: RequestBodies
    ) {
        self.api = api
        self.groups = groups
        self.declarations = declarations
        self.sessions = sessions
        self.inspector = inspector
        self.operations = operations
        self.bodies = bodies
    }

    package var users: UserAccounts? { api.users }
    package var platform: Platform? { api.platform }

    /// Returns this node's one instance of a type that several page groups use.
    package func shared<Value: Sendable>(_ make: @Sendable () -> Value) -> Value {
        instances.withLock { instances in
            let value = instances[ObjectIdentifier(Value.self)] as? Value ?? make()
            instances[ObjectIdentifier(Value.self)] = value
            return value
        }
    }
}
