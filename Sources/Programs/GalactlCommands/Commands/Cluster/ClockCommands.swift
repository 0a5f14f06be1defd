import ArgumentParser

struct ClockCommands: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "clock",
        abstract: "Let cluster time follow a large jump of the nodes' clocks.",
        discussion: """
            `galactl doctor` shows how the clocks differ from cluster time.

            EXAMPLE
              galactl clock confirm 2027-01-04
            """,
        subcommands: [Confirm.self]
    )

    struct Confirm: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "confirm",
            abstract: "Confirm today's date, so that cluster time steps to the nodes' clocks. This is irreversible.",
            discussion: """
                Needed after the cluster was off for longer than store.maxClockStepSeconds, a day by default. The site \
                then takes payments again, timers that have become due fire, and holds, sessions and idempotency keys \
                expire. If the nodes' clocks show another date, nothing changes and the command exits with 1. It is \
                safe to repeat.

                EXAMPLE
                  galactl clock confirm 2027-01-04
                """
        )

        @Argument(help: "Today's date as YYYY-MM-DD. Take it from a calendar, not from a node.")
        var date: String
        @OptionGroup var connection: ConnectionOptions

        func run() async throws {
            let response = try await connection.withCluster {
                try await $0.post("/v1/cluster/clock/confirm", ["date": date])
            }
            if response.status == 422 { throw Failure.usage(ClusterConnection.problem(response)) }
            guard response.status < 400 else { throw Failure.failed(ClusterConnection.problem(response)) }
            let done = "cluster time follows the nodes' clocks"
            switch connection.output {
            case .table: Console.write(done + "\n")
            case .json: try JSONOutput.write(["done": done])
            }
        }
    }
}
