/// The result of checking one part of a node's set-up, for `galactl doctor`.
package struct SetupCheck: Hashable, Sendable {
    package enum Status: String, CaseIterable, Sendable {
        case ok
        /// Something needs attention, such as a disk that is filling up, or a setting that suits only a trial.
        case warning
        /// Something does not work.
        case failed
    }

    /// A stable name without spaces, such as `gateway-key`. ``CheckCatalog`` must list it, unless the check only
    /// repeats an open incident.
    package let name: String
    package let status: Status
    /// The finding and, unless it is ok, the remedy.
    package let detail: String
    /// Distinguishes the incidents of one check, such as `node 2`.
    package private(set) var subject: String?
    /// See ``tolerated(if:)``.
    package private(set) var isTolerated = false

    package init(_ name: String, _ status: Status, _ detail: String) {
        self.name = name
        self.status = status
        self.detail = detail
    }

    /// Creates a check that is a warning unless it passes.
    package init(_ name: String, _ passes: Bool, ok: String, warning: String) {
        self.init(name, passes ? .ok : .warning, passes ? ok : warning)
    }

    package func about(_ subject: String) -> Self {
        var check = self
        check.subject = subject
        return check
    }

    /// Marks a warning that describes a choice, such as the test mode, or work that is going well. `doctor` shows it,
    /// but it never becomes an incident. A failure is never tolerated.
    package func tolerated(if condition: Bool = true) -> Self {
        var check = self
        check.isTolerated = condition && status == .warning
        return check
    }

    package func about(node: UInt64) -> Self { about("node \(node)") }
}
