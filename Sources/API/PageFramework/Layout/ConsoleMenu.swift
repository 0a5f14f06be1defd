import APISiteServices

extension Menu {
    package static let console = Menu("Console")
    static let consoleMoney = Menu("Money", in: console, rank: 10)
    package static let consolePeople = Menu("People", in: console, rank: 20)
    package static let moderation = Menu("Moderation", in: console, rank: 30)
    package static let consoleSettings = Menu("Settings", in: console, rank: 50)
    static let consoleCluster = Menu("Cluster", in: console, rank: 60)
}

extension MenuEntry {
    /// The entries of the admins' console. None of them may read the store, because the console must open during an
    /// outage.
    static let console: [MenuEntry] = [
        MenuEntry("Overview", "/console", in: .console, rank: 0),
        MenuEntry(
            "Payouts",
            "/console/payouts",
            in: .consoleMoney,
            rank: 0,
            covering: ["/console/approved-payouts", "/console/all-payouts"]
        ),
        MenuEntry("Fees and balances", "/console/ledger", in: .consoleMoney, rank: 5),
        MenuEntry("Debts", "/console/debts", in: .consoleMoney, rank: 10),
        MenuEntry("Refunds owed", "/console/guest-refunds", in: .consoleMoney, rank: 20),
        MenuEntry("Reconciliation", "/console/reconciliation", in: .consoleMoney, rank: 30),
        MenuEntry("Test money", "/console/test-money", in: .consoleMoney, rank: 40),
        MenuEntry("Personal data", "/console/personal-data", in: .consolePeople, rank: 10),
        MenuEntry("Security log", "/console/security-log", in: .consoleSettings, rank: 40),
        MenuEntry("Namespaces", "/console/namespaces", in: .console, rank: 45),
        MenuEntry("Settings", "/console/settings", in: .consoleSettings, rank: 0),
        MenuEntry("History", "/console/settings/history", in: .consoleSettings, rank: 10),
        MenuEntry("Site", "/console/site", in: .consoleSettings, rank: 20),
        MenuEntry("Checks", "/console/checks", in: .consoleSettings, rank: 30),
        MenuEntry(
            "Nodes",
            "/console/cluster",
            in: .consoleCluster,
            rank: 0,
            covering: ["/console/nodes", "/console/verification"]
        ),
        MenuEntry("Failed jobs", "/console/jobs", in: .consoleCluster, rank: 50),
        MenuEntry("Cluster keys", "/console/cluster/api-keys", in: .consoleCluster, rank: 60),
        MenuEntry("API reference", "/docs", in: .consoleCluster, rank: 90).leavingMenu,
    ]
}

extension String {
    /// Turns a name of the API, such as `gateway-key`, into `Gateway key`.
    package var consoleLabel: String { CountText.capital(replacing("-", with: " ")) }
}

extension Instant {
    /// The time as the console shows it, such as `2031-09-20 16:00 Berlin time`.
    package var consoleText: String {
        let zone = PageScope.current.timeZone
        return (LocalTime.text(self, in: zone) ?? "").replacing("T", with: " ") + " " + TimeText.zone(zone)
    }
}
