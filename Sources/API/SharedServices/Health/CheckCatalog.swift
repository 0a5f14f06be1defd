package import DomainCore

/// Declares for each check of `galactl doctor` whether a lasting problem is an incident.
package enum CheckCatalog {
    /// The incident of one or more checks.
    package struct Rule: Sendable {
        package enum Scope: Sendable {
            /// Each node reports its own problem.
            case node
            /// All nodes see the same problem.
            case cluster
        }

        package let name: String
        package let title: String
        package let checks: [String]
        package let scope: Scope
        /// Whether a warning is an incident too. A later failure is then a new incident.
        package var includesWarnings = false
        /// How many of ``FindingMonitor``'s grace periods the problem must last before it becomes an incident.
        package var gracePeriods = 1

        package func kind(_ severity: Incident.Severity) -> Incident.Kind {
            let remedy = "Ask the operator to remove the cause, and to check the result with galactl doctor."
            return Incident.Kind(name, severity, title: title, remedy: remedy, lifetime: incidentLifetime)
        }
    }

    /// An incident ends by itself if no node confirms it for this long.
    package static let incidentLifetime = Duration.hours(1)

    package static let rules = [
        Rule(
            name: "certificates",
            title: "A certificate must be replaced",
            checks: [
                "node-certificate", "node-authority", "http-certificate", "client-authority", "mail-authority",
                "certificate-files", "client-certificates",
            ],
            scope: .node,
            includesWarnings: true
        ),
        Rule("disk-space", "A disk is running out of space", .node, includesWarnings: true),
        Rule("stalls", "A node cannot keep up", .node, includesWarnings: true),
        Rule("tables", "A disk is damaged", .node),
        Rule(
            name: "readiness",
            title: "A node cannot serve requests",
            checks: ["ready-store", "ready-replicas", "ready-routing"],
            scope: .node
        ),
        Rule("mode", "A node refuses card payments", .node),
        Rule("site", "A node would not start again", .node),
        Rule("peers", "A node cannot be reached", .cluster),
        Rule("leaders", "The cluster is unavailable", .cluster),
        Rule("verification", "The data did not pass verification", .cluster),
        Rule("replicas", "The copies of the data differ", .cluster),
        Rule(
            name: "access-settings",
            title: "The nodes differ in who can log in",
            checks: ["access-settings"],
            scope: .cluster,
            includesWarnings: true,
            // An operator rotates keys by hand, and restarts one node at a time.
            gracePeriods: 6
        ),
        Rule("clock", "The clocks need attention", .cluster),
        Rule("backfill", "An upgrade cannot finish", .cluster, includesWarnings: true),
        Rule("reconciliation", "Reconciliation with the payment gateway fails", .cluster),
        Rule("namespace-quota", "A namespace is nearly full", .cluster, includesWarnings: true),
        Rule("mail", "Mail is not being delivered", .cluster),
        Rule("jobs", "Background work was given up", .cluster),
    ]

    /// Checks whose problems become incidents where they occur, or through another check.
    package static let reportedElsewhere = [
        "backup", "continuous-backup", "gateway-key", "ready-disk", "ready-partitions", "ready-configuration",
        "ready-site", "namespaces",
    ]

    /// Checks of the operator's choices, and of procedures that the operator has begun. They never become incidents.
    /// This list does not decide what is in a response's `advice`; ``newSettings`` does.
    package static let advice = [
        "client-addresses", "common-passwords", "feature-level", "listing", "metrics", "namespace-waiting",
        "pooling", "ready-data", "ready-membership", "ready-migrating", "ready-restore", "second-factor", "site-owner",
        "test-money", "time-zones",
    ]

    /// Checks of settings that an upgrade does not turn on. Earlier releases of `galactl doctor --strict` fail on every
    /// warning among a response's `checks`, so the warnings of these checks are in the response's `advice`.
    package static let newSettings = ["incidents", "operator-login", "staff-logins"]

    /// Returns the rule under which a check's result becomes an incident if it lasts, or nil if it never does.
    package static func rule(for check: SetupCheck) -> Rule? {
        guard check.status != .ok, let rule = rules.first(where: { $0.checks.contains(check.name) }) else { return nil }
        return check.status == .failed || rule.includesWarnings ? rule : nil
    }
}

extension SetupCheck {
    /// See ``CheckCatalog/newSettings``.
    package var isAdvice: Bool { status == .warning && CheckCatalog.newSettings.contains(name) }
}

extension CheckCatalog.Rule {
    fileprivate init(_ check: String, _ title: String, _ scope: Scope, includesWarnings: Bool = false) {
        self.init(name: check, title: title, checks: [check], scope: scope, includesWarnings: includesWarnings)
    }
}

/// A route group whose checks call an external service, such as the payment gateway. The periodic search for incidents
/// skips them, so they run only for `galactl doctor` and the console.
package protocol ProbesProvider {}
