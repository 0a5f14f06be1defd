import ArgumentParser
import Glibc

/// The deterministic simulator and history checker.
@main
struct Galasim: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "galasim",
        abstract: "Simulate Gala under faults and check client histories.",
        subcommands: [Run.self, Check.self]
    )

    /// Exits with 2 on a usage error, like all Gala tools.
    static func main() async {
        do {
            var command = try parseAsRoot()
            if var command = command as? any AsyncParsableCommand {
                try await command.run()
            } else {
                try command.run()
            }
        } catch {
            guard exitCode(for: error) == .validationFailure else { exit(withError: error) }
            printError(fullMessage(for: error))
            Glibc.exit(2)
        }
    }
}

/// Writes a line to standard error.
func printError(_ text: String) {
    var line = text + "\n"
    line.withUTF8 { bytes in
        // There is no way to report a failure of this write.
        _ = write(STDERR_FILENO, bytes.baseAddress, bytes.count)
    }
}
