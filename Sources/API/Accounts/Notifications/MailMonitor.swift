import APIRequestHandling
import APISiteServices

/// Reports the emails that wait after a failed attempt to `galactl doctor` and in metrics.
actor MailMonitor {
    private static let refreshInterval = Duration.seconds(5)

    private let diagnostics: MailDiagnostics
    private var latest: WaitingMail?
    private var nextRefresh = ContinuousClock.now
    private var isRefreshing = false

    init(_ diagnostics: MailDiagnostics) { self.diagnostics = diagnostics }

    func check() async -> SetupCheck {
        guard let waiting = try? await diagnostics.waitingMail() else {
            return SetupCheck("mail", .warning, "cannot read whether mail is waiting")
        }
        latest = waiting
        let blocked = waiting.items.filter { $0.party == .account || $0.party == .outage }
        guard let last = blocked.first else { return Self.check(delays: waiting) }
        let count = blocked.count == 1 ? "1 mail is" : "\(blocked.count) mails are"
        return SetupCheck(
            "mail",
            .failed,
            "at least \(count) waiting. The last attempt ended with: \(last.reason). "
                + "Repair the cause, then run galactl mail test ADDRESS and galactl mail retry"
        )
    }

    /// Checks emails that the mail server has only deferred. A mistyped address or brief throttling needs no repair, so
    /// only throttling for over an hour is a warning.
    private static func check(delays waiting: WaitingMail) -> SetupCheck {
        let overdue = waiting.items.first {
            $0.party == .throttle && waiting.at.duration(since: $0.createdAt) > .hours(1)
        }
        if let overdue {
            let detail = "throttled mail has waited for over an hour: \(overdue.reason). Ask for a higher sending rate"
            return SetupCheck("mail", .warning, detail)
        }
        let detail = waiting.items.first.map { "the mail server responds, and has deferred some mail: \($0.reason)" }
        return SetupCheck("mail", .ok, detail ?? "no mail is waiting after a failed attempt")
    }

    /// Returns the last reading and starts the next, so that a scrape never waits for the store.
    func metrics() -> [MetricFamily] {
        if !isRefreshing, nextRefresh <= .now {
            isRefreshing = true
            Task { await refresh() }
        }
        let items = latest?.items ?? []
        // A reply's text can quote an address, so only its codes become a label.
        let counts = Dictionary(grouping: items) { $0.replyCode ?? "none" }
        return [
            MetricFamily(
                "gala_mail_waiting",
                .gauge,
                help: "A lower bound on the cluster's mails that wait after a failed attempt, by the server's reply.",
                samples: counts.sorted { $0.key < $1.key }.map {
                    .init(labels: [.init("reply", $0.key)], value: Double($0.value.count))
                }
            ),
            MetricFamily(
                "gala_mail_waiting_seconds",
                .gauge,
                help: "The age of the oldest of those mails. See galactl doctor.",
                value: Double(latest?.longestWait.components.seconds ?? 0)
            ),
        ]
    }

    private func refresh() async {
        if let waiting = try? await diagnostics.waitingMail() { latest = waiting }
        nextRefresh = .now + Self.refreshInterval
        isRefreshing = false
    }
}
