import ArgumentParser
import NIOHTTP1

struct EventCommands: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "event",
        abstract: "List, hide, close and cancel events.",
        subcommands: [EventList.self, EventHide.self, EventShow.self, EventClose.self, EventCancel.self]
    )
}

struct EventList: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list",
        abstract: "List events and where they appear, newest first.",
        discussion: """
            EXAMPLES
              galactl event list
              galactl event list --listing awaiting-approval
            """
    )

    enum Listing: String, CaseIterable, ExpressibleByArgument {
        case listed
        case awaitingApproval = "awaiting-approval"
        case hidden
    }

    private struct Item: Codable {
        let id: String
        let name: String
        let status: String
        let listing: String
        let organizationId: String
        let organizer: String?
    }

    @Option(help: "Only events in this state.")
    var listing: Listing?
    @Option(help: "The maximum number of events to list.")
    var limit = 100
    @OptionGroup var connection: ConnectionOptions

    func validate() throws {
        guard limit > 0 else { throw ValidationError("--limit must be at least 1") }
    }

    func run() async throws {
        let query = listing.map { "&listing=\($0.rawValue)" } ?? ""
        let items: [Item] = try await connection.withCluster {
            try await $0.list("/v1/moderation/events", query: query, limit: limit).reportingTruncation()
        }
        guard connection.output == .table else { return try JSONOutput.write(["items": items]) }
        let rows = items.map {
            [$0.id, $0.status, $0.listing, $0.organizationId, $0.organizer?.onOneLine ?? "-", $0.name.onOneLine]
        }
        Console.write(Table(["ID", "STATUS", "LISTING", "ORGANIZATION", "ORGANIZER", "NAME"], rows).text)
    }
}

struct EventHide: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "hide",
        abstract: "Hide an event from everyone but its organizers and admins.",
        discussion: """
            It takes no donations and sells no tickets until it is shown again. Its owners are notified.

            EXAMPLE
              galactl event hide 263882790666240
            """
    )

    @Argument(help: "The event ID, as shown by galactl event list.")
    var event: UInt64
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        _ = try await connection.withCluster {
            try await $0.request(.POST, "/v1/events/\(event)/hide", isSafeToRetry: true)
        }
        try Done(done: "event \(event) is hidden").write(connection.output)
    }
}

struct EventShow: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "show",
        abstract: "Make a hidden event public again.",
        discussion: """
            EXAMPLE
              galactl event show 263882790666240
            """
    )

    @Argument(help: "The event ID, as shown by galactl event list.")
    var event: UInt64
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        _ = try await connection.withCluster {
            try await $0.request(.POST, "/v1/events/\(event)/show", isSafeToRetry: true)
        }
        try Done(done: "event \(event) is no longer hidden").write(connection.output)
    }
}

struct EventClose: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "close",
        abstract: "Close an event to donations and ticket sales.",
        discussion: """
            Tickets stay valid. This cannot be undone.

            EXAMPLE
              galactl event close 263882790666240
            """
    )

    @Argument(help: "The event ID, as shown by galactl event list.")
    var event: UInt64
    @OptionGroup var confirmation: Confirmation
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try confirmation.require("Close event \(event)? It cannot be opened again.")
        try await connection.withCluster { try await $0.end(event, "close", as: "closed") }
        try Done(done: "event \(event) is closed").write(connection.output)
    }
}

struct EventCancel: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "cancel",
        abstract: "Cancel an event and refund its tickets.",
        discussion: """
            Donations are not refunded. This cannot be undone.

            EXAMPLE
              galactl event cancel 263882790666240
            """
    )

    @Argument(help: "The event ID, as shown by galactl event list.")
    var event: UInt64
    @OptionGroup var confirmation: Confirmation
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try confirmation.require("Cancel event \(event) and refund its tickets? This cannot be undone.")
        try await connection.withCluster { try await $0.end(event, "cancel", as: "cancelled") }
        try Done(done: "event \(event) is cancelled").write(connection.output)
    }
}

private struct EventStatus: Decodable { let status: String }

extension ClusterConnection {
    /// Closes or cancels an event, unless it already has that status.
    fileprivate func end(_ event: UInt64, _ action: String, as status: String) async throws {
        guard try await request(.GET, "/v1/events/\(event)").decoded(EventStatus.self).status != status else { return }
        _ = try await request(.POST, "/v1/events/\(event)/\(action)")
    }
}
