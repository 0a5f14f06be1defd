import ArgumentParser
import Glibc

/// Guards a change that cannot be undone.
struct Confirmation: ParsableArguments {
    @Flag(help: "Do not ask for confirmation.")
    var yes = false

    /// Asks at a terminal. A script needs `--yes`.
    func require(_ question: String) throws {
        guard yes || isatty(STDIN_FILENO) != 0 else {
            throw Failure.usage("nothing was changed; add --yes to confirm")
        }
        try ask(question, Dialogue(terminal: Dialogue.standardInput))
    }

    /// Asks at a terminal. A script goes on, because it may be older than the question.
    func ask(_ question: String, _ dialogue: Dialogue? = .interactive) throws {
        guard !yes, let dialogue else { return }
        guard try dialogue.confirm(question) else { throw Failure.failed("nothing was changed") }
    }
}
