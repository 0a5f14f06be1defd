/// The stricter rules that a new site begins with. They could stop an existing site's scripts, so `doctor` only advises
/// them there.
enum NewSiteSettings {
    /// In the section `security`.
    private static let values = ["operatorLogin": "direct", "staffLogins": "strict"]

    /// Call it before the first step. A site that was set up before, also by hand, has a proxy or a gateway.
    static func apply(to installation: Installation) throws {
        let settings = try installation.settings()
        guard try installation.state().https == nil, settings["http", "trustedProxies"] == nil,
            settings["gateway", "url"] == nil
        else { return }
        try installation.changeSettings {
            for (name, value) in values where settings["security", name] == nil { $0["security", name] = .text(value) }
        }
    }
}
