import ArgumentParser
import NIOHTTP1

struct OrganizerCommands: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "organizer",
        abstract: "Approve organizers for the start page, or hide them.",
        subcommands: [
            OrganizerList.self, OrganizerApprove.self, OrganizerUnapprove.self, OrganizerHide.self, OrganizerShow.self,
            OrganizerHidden.self,
        ]
    )
}

struct OrganizerList: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list",
        abstract: "List the approved organizers.",
        discussion: "EXAMPLE\n  galactl organizer list"
    )

    private struct Item: Codable {
        let organizationId: String
        let approvedBy: String
        let since: String
    }

    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let items: [Item] = try await connection.withCluster {
            try await $0.list("/v1/moderation/approved-organizers")
        }
        guard connection.output == .table else { return try JSONOutput.write(["items": items]) }
        Console.write(
            Table(
                ["ORGANIZATION", "APPROVED BY", "SINCE"],
                items.map { [$0.organizationId, $0.approvedBy, $0.since] }
            ).text
        )
    }
}

struct OrganizerApprove: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "approve",
        abstract: "Let an organizer's events appear on the start page and in its search.",
        discussion: """
            This matters only if events.listing is approved. To see who is waiting, run galactl event list \
            --listing awaiting-approval.

            EXAMPLES
              galactl organizer approve amelie
              galactl organizer approve 263882790666240
            """
    )

    @Argument(help: "An organization ID, or a username or user ID for that user's own events.")
    var organizer: String
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try await connection.withCluster { try await $0.post("approve", toOrganizer: organizer) }
        try Done(done: "\(organizer.onOneLine) is approved").write(connection.output)
    }
}

struct OrganizerUnapprove: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "unapprove",
        abstract: "Withdraw an organizer's approval.",
        discussion: """
            Links to their events keep working.

            EXAMPLES
              galactl organizer unapprove amelie
              galactl organizer unapprove 263882790666240
            """
    )

    @Argument(help: "An organization ID, or a username or user ID for that user's own events.")
    var organizer: String
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try await connection.withCluster { try await $0.post("unapprove", toOrganizer: organizer) }
        try Done(done: "\(organizer.onOneLine) is not approved").write(connection.output)
    }
}

struct OrganizerHide: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "hide",
        abstract: "Hide an organizer's pages, events, meetings and services.",
        discussion: """
            Its messages and invitations stop, and its owners are notified. No money moves.

            EXAMPLES
              galactl organizer hide amelie
              galactl organizer hide 263882790666240
            """
    )

    @Argument(help: "An organization ID, or a username or user ID for what that user organizes personally.")
    var organizer: String
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try await connection.withCluster { try await $0.post("hide", toOrganizer: organizer) }
        try Done(done: "\(organizer.onOneLine) is hidden").write(connection.output)
    }
}

struct OrganizerShow: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "show",
        abstract: "Make a hidden organizer public again.",
        discussion: """
            Whatever was hidden separately stays hidden.

            EXAMPLES
              galactl organizer show amelie
              galactl organizer show 263882790666240
            """
    )

    @Argument(help: "An organization ID, or a username or user ID for what that user organizes personally.")
    var organizer: String
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try await connection.withCluster { try await $0.post("show", toOrganizer: organizer) }
        try Done(done: "\(organizer.onOneLine) is public").write(connection.output)
    }
}

struct OrganizerHidden: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "hidden",
        abstract: "List the hidden organizers.",
        discussion: "EXAMPLE\n  galactl organizer hidden"
    )

    private struct Item: Codable {
        let organizationId: String
        let hiddenBy: String
        let since: String
    }

    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let items: [Item] = try await connection.withCluster {
            try await $0.list("/v1/moderation/hidden-organizations")
        }
        guard connection.output == .table else { return try JSONOutput.write(["items": items]) }
        Console.write(
            Table(
                ["ORGANIZATION", "HIDDEN BY", "SINCE"],
                items.map { [$0.organizationId, $0.hiddenBy, $0.since] }
            ).text
        )
    }
}

extension ClusterConnection {
    fileprivate func post(_ action: String, toOrganizer organizer: String) async throws {
        let reference = UserReference(organizer)
        // A personal organization has its user's ID.
        let id = if case .id(let id) = reference { id } else { try await user(reference).id }
        _ = try await request(.POST, "/v1/organizations/\(id)/\(action)", isSafeToRetry: true)
    }
}
