import ArgumentParser

/// Crashes real processes, and real file systems, while a store writes on a real log and a real engine.
///
///     parent ── spawns ──▶ writer: a store on log/ and engine/, takes turns as fast as it can
///       ▲                    │
///       └─ acknowledgements ─┘  each written after the turn that gave the result was complete
///
///     kill -9, or the power fails          parent ── spawns ──▶ inspector: reopens the store
///       ▲                                    │                    │
///       └───── and on with the next writer ──┴──── compares ──────┘
///
/// Every command is a function of the seed, its partition and its number, so the parent computes each partition's
/// expected contents. It must be the state after some prefix of the commands, with every acknowledged one in it.
@main
struct CrashTrial: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "crash-trial",
        abstract: "Kills a store's process or cuts its power, and checks that acknowledged writes survive.",
        discussion: """
            Exit codes: 0, no data was lost; 1, data was lost; 2, the trial itself failed; 77, skipped because \
            it needs root.

            Examples:
              crash-trial kill --rounds 50 --seed 7
              crash-trial power --rounds 20
            """,
        subcommands: [KillCommand.self, PowerCommand.self, WriteCommand.self, InspectCommand.self]
    )
}

/// The codes that a trial exits with besides 0.
enum Exit {
    /// Acknowledged data was lost, or the store violated another guarantee.
    static let loss = ExitCode(1)
    /// The harness failed, which implies nothing about the store.
    static let harnessError = ExitCode(2)
    /// The trial cannot run here.
    static let skipped = ExitCode(77)
}

/// A failure of the harness itself.
struct HarnessError: Error, CustomStringConvertible {
    let description: String

    init(_ description: String) { self.description = description }
}

/// A guarantee that the store violated.
struct Violation: Error, CustomStringConvertible {
    let description: String

    init(_ description: String) { self.description = description }
}
