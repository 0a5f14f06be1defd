import API
import ArgumentParser
import BuildInfo
import Glibc

/// Runs the program. Its executable holds only this call, so that tests need not link it.
@MainActor
package func runGala() async {
    Assembly.install(Assembly.all)
    await Gala.main()
}

struct Gala: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "gala",
        abstract: "Run a node of a Gala cluster.",
        discussion: """
            EXAMPLES
              gala create-admin --directory var/security --credentials var/admin.json
              gala --config cluster/local/node1.json
              gala sandbox --smtp 127.0.0.1:7202 --outbox var/outbox
            """,
        version: BuildInfo.summary(of: "gala"),
        subcommands: [Serve.self, CreateAdmin.self, ChangePassword.self, EndTokens.self, Sandbox.self],
        defaultSubcommand: Serve.self
    )

    /// Exits with 2 for a usage or configuration error, or if the binary is too old for the data; with 1 for other
    /// failures.
    @MainActor
    static func main() async {
        do {
            var command = try parseAsRoot(CapabilitySettings.rewriting(ProcessArguments.current))
            if command is Serve { Scheduling.prepare() }
            if var command = command as? any AsyncParsableCommand {
                try await command.run()
            } else {
                try command.run()
            }
        } catch let error as InvalidConfiguration {
            printError("gala: invalid configuration:\n\(error)")
            end(2)
        } catch let error as StartFailure {
            printError("gala: \(error)")
            end(error.code)
        } catch {
            guard exitCode(for: error) == .validationFailure else { exit(withError: error) }
            printError(fullMessage(for: error))
            end(2)
        }
    }

    /// Exits immediately: destructors must not run while other threads are active.
    private static func end(_ code: Int32) -> Never {
        fflush(nil)
        _exit(code)
    }
}

/// An error that prevents startup or fails a command.
struct StartFailure: Error, CustomStringConvertible {
    let description: String
    /// The process's exit code.
    let code: Int32

    init(_ description: String, code: Int32 = 1) {
        self.description = description
        self.code = code
    }
}

/// Writes a line to standard error.
func printError(_ text: String) {
    var line = text + "\n"
    line.withUTF8 { bytes in
        // A failure to write here cannot be reported.
        _ = write(STDERR_FILENO, bytes.baseAddress, bytes.count)
    }
}
