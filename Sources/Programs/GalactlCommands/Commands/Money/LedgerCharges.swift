import ArgumentParser

struct LedgerAssign: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "assign",
        abstract: "Turn an unmatched charge into an anonymous gift to an event.",
        discussion: """
            galactl ledger reconcile lists these charges, and why they have no payment. The payer gets a receipt. The \
            command is safe to repeat.

            EXAMPLES
              galactl ledger assign pi_3PqR --event 7209164718215168
              galactl ledger assign pi_3PqR --event 7209164718215168 --email ada@example.org
            """
    )

    @Argument(help: "The gateway's id, as galactl ledger reconcile lists it.")
    var charge: String
    @Option(help: ArgumentHelp("The event that gets the money.", valueName: "id"))
    var event: String
    @Option(
        help: ArgumentHelp("The donor's mail address. Needed only if the payer is not known.", valueName: "address")
    )
    var email: String?
    @OptionGroup var confirmation: Confirmation
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try confirmation.require("Book \(charge) as a gift to event \(event)? This cannot be undone.")
        let body = ["id": charge, "eventId": event, "email": email].compactMapValues { $0 }
        try await LedgerReconcile.decide("assign", body, done: "is a gift to event \(event) now", connection)
    }
}

struct LedgerRefund: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "refund",
        abstract: "Refund an unmatched charge to its card.",
        discussion: """
            galactl ledger reconcile lists these charges. The command refunds all that is left of one, and is safe to \
            repeat.

            EXAMPLES
              galactl ledger refund pi_3PqR
            """
    )

    @Argument(help: "The gateway's id, as galactl ledger reconcile lists it.")
    var charge: String
    @OptionGroup var confirmation: Confirmation
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try confirmation.require("Refund \(charge) to its card? This cannot be undone.")
        try await LedgerReconcile.decide("refund", ["id": charge], done: "is refunded", connection)
    }
}
