package import APIRequestHandling

/// The site's part in the routes that administer the cluster.
package protocol SiteHooks: Sendable {
    /// Whether the ledger holds test money. Does not wait for the store.
    var isTestMode: Bool { get async }
    /// The problem kinds with which the site may refuse a new value of a setting.
    var settingProblems: [ProblemKind] { get }
    /// The problem kinds with which the site may refuse to remove the stored value of a setting.
    var resetProblems: [ProblemKind] { get }

    /// Checks the site's set-up or, if it is off, that the node can do without it.
    func setupChecks(hasSite: Bool) async -> [SetupCheck]
}
