import ArgumentParser

/// Guards a change that cannot be undone.
struct Confirmation: ParsableArguments {
    @Flag(help: "Do not ask for confirmation. Required without a terminal.")
    var yes = false

    /// Asks at a terminal, on standard error. A script needs `--yes`.
    func require(_ question: String, _ dialogue: Dialogue? = .interactive) throws {
        if yes { return }
        guard let dialogue else { throw Failure.usage("nothing was changed; add --yes to confirm: \(question)") }
        guard try dialogue.confirm(question) else { throw Failure.failed("nothing was changed") }
    }
}
