import ArgumentParser
import FoundationEssentials
import NIOHTTP1

struct DebtCommands: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "debt",
        abstract: "List, write off and settle the debts of users and events.",
        discussion: """
            A chargeback or a cancellation leaves a debt if the money is already spent or paid out. A debt blocks \
            spending and payouts, and later income pays it first.

            EXAMPLES
              galactl debt list
              galactl debt write-off --event 7043512345 --reason "The organizer is insolvent."
            """,
        subcommands: [List.self, WriteOff.self, Repay.self]
    )

    struct View: Codable, Equatable {
        let userId: String?
        let eventId: String?
        let name: String?
        let amount: Int64
        let currency: String
    }

    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list",
            abstract: "List all debts.",
            discussion: "EXAMPLE\n  galactl debt list"
        )

        @OptionGroup var connection: ConnectionOptions

        func run() async throws {
            let debts: [View] = try await connection.withCluster { try await $0.list("/v1/debts") }
            guard connection.output == .table else { return try JSONOutput.write(debts) }
            let rows = debts.map { debt in
                [
                    debt.userId.map { "user \($0)" } ?? "event \(debt.eventId ?? "")", debt.name?.onOneLine ?? "-",
                    Amount(amount: debt.amount, currency: debt.currency).text,
                ]
            }
            Console.write(debts.isEmpty ? "there are no debts\n" : Table(["DEBTOR", "NAME", "OWES"], rows).text)
        }
    }

    struct WriteOff: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "write-off",
            abstract: "Let the platform bear a debt: book it to dispute-loss.",
            discussion: "EXAMPLE\n  galactl debt write-off --user 7043512345 --reason \"A stolen card.\""
        )

        @OptionGroup var settlement: Settlement

        func run() async throws { try await settlement.send("write-off", done: "written off") }
    }

    struct Repay: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "repay",
            abstract: "Record that a debt was repaid to the platform's bank account.",
            discussion: "EXAMPLE\n  galactl debt repay --event 7043512345 --amount 120.50 --reason \"Transfer 0042\""
        )

        @OptionGroup var settlement: Settlement

        func run() async throws { try await settlement.send("repayment", done: "repaid") }
    }

    struct Settlement: ParsableArguments {
        @Option(help: "The ID of the user who owes.") var user: String?
        @Option(help: "The ID of the event that owes.") var event: String?
        @Option(help: "Needed if a user owes in several currencies.") var currency: String?
        @Option(help: "A part of the debt, such as 12.50. Default: all of it.") var amount: String?
        @Option(help: "Why; it is kept in the books.") var reason: String
        @Option(help: "An idempotency key. With the same key, a repeated command books no second part.") var key:
            String?
        @OptionGroup var confirmation: Confirmation
        @OptionGroup var connection: ConnectionOptions

        private struct Order: Encodable {
            let currency: String?
            let amount: Int64?
            let reason: String
        }

        func validate() throws {
            guard (user == nil) != (event == nil) else { throw ValidationError("specify either --user or --event") }
            guard UInt64(user ?? event ?? "") != nil else { throw ValidationError("the ID must be a number") }
        }

        func send(_ step: String, done: String) async throws {
            let debtor = user.map { "user \($0)" } ?? "event \(event ?? "")"
            let share = amount ?? "all"
            try confirmation.require("Book \(share) of the debt of \(debtor) as \(done)? This cannot be undone.")
            let text = try await connection.withCluster { cluster in
                let all: [View] = try await cluster.list("/v1/debts")
                let debts = all.filter {
                    $0.userId == user && $0.eventId == event && $0.currency == (currency?.uppercased() ?? $0.currency)
                }
                guard let debt = debts.first else { return "\(debtor) has no such debt; nothing was booked" }
                // A user can owe in their wallet and as an associate. The wallet is listed, and settled, first.
                guard debts.allSatisfy({ $0.currency == debt.currency }) else {
                    throw Failure.usage("\(debtor) owes in several currencies; add --currency")
                }
                let order = Order(
                    currency: user == nil ? nil : debt.currency,
                    amount: try part(of: debt),
                    reason: reason
                )
                let path = user.map { "/v1/users/\($0)" } ?? "/v1/events/\(event ?? "")"
                let response = try await cluster.post("\(path)/debt/\(step)", order, key: key ?? UUID().uuidString)
                return "\(try response.decoded(Amount.self).text) of the debt of \(debtor) is \(done)"
            }
            try Done(done: text).write(connection.output)
        }

        private func part(of debt: View) throws -> Int64? {
            guard let amount else { return nil }
            guard let parsed = Amount(decimal: amount, currency: debt.currency) else {
                let example = Amount(amount: 1_250, currency: debt.currency).decimal
                throw Failure.usage("--amount must be a positive amount in \(debt.currency), such as \(example)")
            }
            return parsed.amount
        }
    }
}
