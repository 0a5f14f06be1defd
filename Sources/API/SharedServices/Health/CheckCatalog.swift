package import DomainCore

/// Names the incident of each check of `galactl doctor`.
///
/// There is one rule: a warning or a failure that lasts is an incident, unless the check is one of the operator's
/// ``choices`` or the result is ``SetupCheck/tolerated(if:)``. A warning that becomes a failure is a new incident.
/// Periodic work falls under the same rule, because ``PeriodicWork`` turns its last success into a check.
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
            scope: .node
        ),
        Rule("disk-space", "A disk is running out of space", .node),
        Rule("stalls", "A node cannot keep up", .node),
        Rule("tables", "A disk is damaged", .node),
        Rule(
            name: "readiness",
            title: "A node cannot serve requests",
            checks: ["ready-store", "ready-replicas", "ready-routing"],
            scope: .node
        ),
        Rule("mode", "A node refuses card payments", .node),
        Rule("site", "A node would not start again", .node),
        Rule("etcd-gateway", "The etcd gateway is closed", .node),
        Rule("client-addresses", "A proxy is not listed", .node),
        Rule("maintenance", "A node's maintenance keeps failing", .node),
        Rule("peers", "A node cannot be reached", .cluster),
        Rule("leaders", "The cluster is unavailable", .cluster),
        Rule("verification", "The data did not pass verification", .cluster),
        Rule("replicas", "The copies of the data differ", .cluster),
        // An operator rotates keys by hand, and restarts one node at a time.
        Rule("access-settings", "The nodes differ in who can log in", .cluster, gracePeriods: 6),
        Rule("clock", "The clocks need attention", .cluster),
        Rule("backfill", "An upgrade cannot finish", .cluster),
        Rule("reconciliation", "Reconciliation with the payment gateway fails", .cluster),
        Rule("namespace-quota", "A namespace is nearly full", .cluster),
        Rule("mail", "Mail is not being delivered", .cluster),
        Rule("jobs", "Background work was given up", .cluster),
        // The set-up starts the backup after the site has gone live.
        Rule("backup", "There is no safe, recent backup", .cluster, gracePeriods: 6),
        // The continuous backup may be off while its machine restarts.
        Rule("continuous-backup", "The continuous backup needs repair", .cluster, gracePeriods: 2),
        Rule(
            name: "overdue-checks",
            title: "A regular check of the data is overdue",
            checks: ["daily-verification", "monthly-drill"],
            scope: .cluster,
            // After a long stop, the continuous backup needs time to make up for them.
            gracePeriods: 12
        ),
    ]

    /// Checks whose problems become incidents where they occur, or through another check.
    package static let reportedElsewhere = [
        "gateway-key", "ready-disk", "ready-partitions", "ready-configuration", "ready-site", "namespaces",
    ]

    /// Checks of the operator's choices, and of procedures that the operator has begun. They never become incidents.
    package static let choices = [
        "feature-level", "incidents", "namespace-waiting", "pooling", "ready-data", "ready-membership",
        "ready-migrating", "ready-restore", "site-owner", "test-money", "time-zones",
    ]

    /// Returns the rule under which a check's result becomes an incident if it lasts, or nil if it never does.
    package static func rule(for check: SetupCheck) -> Rule? {
        guard check.status != .ok, !check.isTolerated else { return nil }
        return rules.first { $0.checks.contains(check.name) }
    }
}

extension CheckCatalog.Rule {
    fileprivate init(_ check: String, _ title: String, _ scope: Scope, gracePeriods: Int = 1) {
        self.init(name: check, title: title, checks: [check], scope: scope, gracePeriods: gracePeriods)
    }
}

/// A route group whose checks call an external service, such as the payment gateway. The periodic search for incidents
/// skips them, so they run only for `galactl doctor` and the console.
package protocol ProbesProvider {}
