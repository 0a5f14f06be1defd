import ArgumentParser
import NIOHTTP1

struct PayoutCommands: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "payout",
        abstract: "Review organizers' payouts, and record the bank's result.",
        discussion: """
            Gala sends no money. Approve a payout, make the transfer at your bank, then record it with pay or fail. \
            Every step is safe to repeat.

            EXAMPLES
              galactl payout list
              galactl payout approve 7043512345
              galactl payout pay 7043512345 --reference SEPA-2031-0042
            """,
        subcommands: [List.self, Show.self, Approve.self, Reject.self, Pay.self, Fail.self]
    )

    /// A payout as returned by the API.
    struct View: Codable, Equatable {
        let id: String
        /// Nil for an associate's payout.
        let eventId: String?
        let eventName: String?
        let status: String
        let from: String
        let amount: Int64
        let currency: String
        let bankAccount: String
        let requestedBy: String?
        let requestedByName: String?
        let decidedBy: String?
        let reason: String?
        let bankReference: String?
        let createdAt: String
        let warnings: [Warning]
        let needsOverride: Bool
        let testMode: Bool

        struct Warning: Codable, Equatable {
            let code: String
            let detail: String
        }

        private var money: String {
            Amount(amount: amount, currency: currency).text + (testMode ? " (test)" : "")
        }

        private static func named(_ name: String?, _ id: String?) -> String {
            guard let id else { return "-" }
            return name.map { "\($0.onOneLine) (\(id))" } ?? id
        }

        static func table(_ payouts: [View]) -> Table {
            Table(
                ["ID", "STATUS", "AMOUNT", "EVENT", "REQUESTED BY", "REQUESTED AT", "WARNINGS"],
                payouts.map { payout in
                    let warnings = payout.warnings.map(\.code).joined(separator: ",")
                    return [
                        payout.id, payout.status, payout.money, named(payout.eventName, payout.eventId),
                        named(payout.requestedByName, payout.requestedBy), payout.createdAt,
                        warnings.isEmpty ? "-" : warnings,
                    ]
                }
            )
        }

        var text: String {
            var lines: [(String, String?)] = [
                ("payout", id), ("status", status), ("amount", "\(money), from \(from)"),
                ("event", Self.named(eventName, eventId)), ("bank account", bankAccount),
                ("requested by", Self.named(requestedByName, requestedBy)), ("requested at", createdAt),
                ("decided by", decidedBy), ("reason", reason), ("bank reference", bankReference),
            ]
            lines += warnings.map { ("WARNING", $0.detail) }
            if needsOverride { lines.append(("WARNING", "To proceed anyway, add --override.")) }
            return lines.compactMap { name, value in
                value.map { name + String(repeating: " ", count: 16 - name.count) + $0.onOneLine + "\n" }
            }.joined()
        }

        func write(_ connection: ConnectionOptions) throws {
            if connection.output == .table { Console.write(text) } else { try JSONOutput.write(self) }
        }
    }

    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list",
            abstract: "List payouts, newest first.",
            discussion: """
                EXAMPLES
                  galactl payout list
                  galactl payout list --status paid --limit 20
                """
        )

        enum Status: String, ExpressibleByArgument, CaseIterable {
            case open, all, requested, approved, paid, rejected, cancelled, failed
        }

        @Option(help: "Which payouts; open means requested or approved.")
        var status = Status.open
        @Option(help: "The maximum number of payouts to list.")
        var limit = 100
        @OptionGroup var connection: ConnectionOptions

        func validate() throws {
            guard limit > 0 else { throw ValidationError("--limit must be at least 1") }
        }

        func run() async throws {
            let payouts = try await connection.withCluster { cluster in
                var found = ListPrefix<View>()
                for status in status == .open ? [.requested, .approved] : [status] {
                    let query = status == .all ? "" : "&status=\(status.rawValue)"
                    let part: ListPrefix<View> = try await cluster.list("/v1/payouts", query: query, limit: limit)
                    let merged = (found.items + part.items).sorted { $0.createdAt > $1.createdAt }
                    found.items = Array(merged.prefix(limit))
                    found.isTruncated = found.isTruncated || part.isTruncated || merged.count > limit
                }
                return found.reportingTruncation()
            }
            guard connection.output == .table else { return try JSONOutput.write(payouts) }
            let none = status == .all ? "there are no payouts\n" : "no payouts are \(status.rawValue)\n"
            Console.write(payouts.isEmpty ? none : View.table(payouts).text)
        }
    }

    struct Show: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "show",
            abstract: "Show a payout with its bank account and warnings.",
            discussion: "EXAMPLE\n  galactl payout show 7043512345"
        )

        @OptionGroup var target: Target

        func run() async throws {
            try await target.connection.withCluster { try await $0.request(.GET, target.path).decoded(View.self) }
                .write(target.connection)
        }
    }

    struct Approve: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "approve",
            abstract: "Approve a payout that somebody else requested.",
            discussion: "EXAMPLE\n  galactl payout show 7043512345 && galactl payout approve 7043512345"
        )

        @OptionGroup var target: Target
        @Flag(help: overrideHelp) var override = false

        func run() async throws { try await target.take("approve", Step(override: override ? true : nil)) }
    }

    struct Reject: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "reject",
            abstract: "Reject a requested payout, and return the money to its event.",
            discussion: "EXAMPLE\n  galactl payout reject 7043512345 --reason \"The account is not the organizer's.\""
        )

        @OptionGroup var target: Target
        @Option(help: "Why; the organizers see it.") var reason: String

        func run() async throws { try await target.take("reject", Step(reason: reason)) }
    }

    struct Pay: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "pay",
            abstract: "Record that the bank has transferred an approved payout.",
            discussion: "EXAMPLE\n  galactl payout pay 7043512345 --reference SEPA-2031-0042"
        )

        @OptionGroup var target: Target
        @Option(help: "The bank's reference for the transfer.") var reference: String
        @Flag(help: overrideHelp) var override = false
        @OptionGroup var confirmation: Confirmation

        func run() async throws {
            try confirmation.require("Record payout \(target.payout) as paid? This cannot be undone.")
            try await target.take("pay", Step(bankReference: reference, override: override ? true : nil))
        }
    }

    struct Fail: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "fail",
            abstract: "Record that an approved payout was not transferred, and return the money to its event.",
            discussion: "EXAMPLE\n  galactl payout fail 7043512345 --reason \"The account is closed.\""
        )

        @OptionGroup var target: Target
        @Option(help: "Why; the organizers see it.") var reason: String
        @OptionGroup var confirmation: Confirmation

        func run() async throws {
            try confirmation.require("Record payout \(target.payout) as not transferred? This cannot be undone.")
            try await target.take("fail", Step(reason: reason))
        }
    }

    private static var overrideHelp: ArgumentHelp { "Proceed although the event has money from a charged-back top-up." }

    struct Step: Encodable {
        var reason: String?
        var bankReference: String?
        var override: Bool?
    }

    struct Target: ParsableArguments {
        @Argument(help: "The payout ID, as shown by galactl payout list.")
        var payout: String
        @OptionGroup var connection: ConnectionOptions

        var path: String { "/v1/payouts/\(payout.percentEncoded)" }

        func validate() throws {
            guard UInt64(payout) != nil else { throw ValidationError("the payout ID must be a number") }
        }

        func take(_ name: String, _ step: Step) async throws {
            try await connection.withCluster { try await $0.post("\(path)/\(name)", step).decoded(View.self) }
                .write(connection)
        }
    }
}
