import DomainCore
import FoundationEssentials

/// Runs `galactl verify` and the drill beside a continuous backup, whenever the cluster says that they are due.
///
/// Each runs in a process of its own, so that it neither delays the checkpoints nor takes the backup down with it. Both
/// commands report their result to the cluster, which also notices if they never do.
struct ScheduledChecks: Sendable {
    private struct Check: Sendable {
        let name: String
        let arguments: [String]
        /// The pause after an attempt, in case the check is still due.
        let pause: Duration
        let isDue: @Sendable (BackupStatus.Destination) -> Bool
        var nextAttempt = ContinuousClock.now
    }

    /// The time between two looks at the schedule. It also passes before the first, so that a backup whose container
    /// is killed during each drill still does its work.
    static let defaultInterval = Duration.minutes(10)

    let backup: ContinuousBackup
    let interval: Duration
    /// The arguments that lead a command to the cluster.
    let connection: [String]
    /// The drill's destination, key and work directory.
    let drill: [String]

    /// Returns once the task is cancelled and a running check has ended.
    func run() async {
        var checks = [
            Check(name: "verification", arguments: ["verify"], pause: .hours(1), isDue: { $0.verificationDue == true }),
            Check(
                name: "drill",
                arguments: ["backup", "drill", "--report"] + drill,
                pause: .days(1),
                isDue: { $0.drillDue == true }
            ),
        ]
        while (try? await Task.sleep(for: interval)) != nil {
            guard let record = try? await backup.activeRecord() else { continue }
            for (index, check) in checks.enumerated() where check.isDue(record) && check.nextAttempt <= .now {
                if Task.isCancelled { return }
                await attempt(check)
                checks[index].nextAttempt = .now + check.pause
            }
        }
    }

    private func attempt(_ check: Check) async {
        printError("The \(check.name) is due, and begins.")
        do {
            let own = try FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")
            let process = try CheckProcess(["nice", own] + check.arguments + connection)
            let hasPassed = await process.succeeds()
            printError("The \(check.name) has \(hasPassed ? "passed" : Task.isCancelled ? "stopped" : "failed").")
        } catch {
            printError("The \(check.name) cannot begin: \(error)")
        }
    }
}
