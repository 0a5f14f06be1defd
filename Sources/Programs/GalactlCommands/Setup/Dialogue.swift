import GalaCertificates
import Glibc

/// Takes each answer from its flag, else from the terminal, else from its default.
///
/// At a terminal, a wrong answer is explained and asked again. Without one, it ends the command.
final class Dialogue {
    /// Shows a prompt, and returns a line or nil at the end of the input.
    typealias Terminal = (_ prompt: String, _ isSecret: Bool) -> String?

    struct EndOfInput: Error, CustomStringConvertible {
        let description = "The input has ended. Run the command again to continue."
    }

    let say: (String) -> Void
    private let terminal: Terminal?
    /// A flag counts once, so that a wrong one can be corrected at the terminal.
    private var usedFlags: Set<String> = []
    /// By flag; they are the defaults when a step is repeated.
    private var answers: [String: String] = [:]
    /// No answer can repair a step that fails before its first question.
    private var hasAsked = false

    init(terminal: Terminal?, say: @escaping (String) -> Void = { Console.write($0 + "\n") }) {
        self.terminal = terminal
        self.say = say
    }

    /// Asks on standard error, because standard output may be JSON that a script reads. Nil without a terminal.
    static var interactive: Dialogue? {
        guard isatty(STDIN_FILENO) != 0, isatty(STDERR_FILENO) != 0 else { return nil }
        let terminal: Terminal = { prompt, _ in
            _ = write(STDERR_FILENO, prompt, prompt.utf8.count)
            return readLine()
        }
        return Dialogue(terminal: terminal, say: printError)
    }

    var hasTerminal: Bool { terminal != nil }

    static func standardInput(_ prompt: String, isSecret: Bool) -> String? {
        if isSecret {
            // `getpass` returns an empty line at the end of the input, as after a hangup.
            let line = getpass(prompt).map { String(cString: $0) }
            return isatty(STDIN_FILENO) == 0 ? nil : line
        }
        Console.write(prompt)
        return readLine()
    }

    /// Runs questions and the trial of their answers until both succeed.
    func step<Value>(_ title: String, _ body: () async throws -> Value) async throws -> Value {
        say("\n\(title)")
        while true {
            hasAsked = false
            do { return try await body() } catch let failure as Failure where terminal != nil && hasAsked {
                say("!! \(failure)")
            }
        }
    }

    /// - Parameters:
    ///   - rule: Completes "… must be".
    ///   - parse: Returns nil if an answer breaks the rule.
    func ask<Value>(
        _ question: String,
        _ flag: String,
        _ given: String?,
        default saved: String? = nil,
        rule: String,
        parse: (String) -> Value?
    ) throws -> Value {
        let fallback = answers[flag] ?? saved
        while true {
            let prompt = question + (fallback.map { " [\($0)]" } ?? "") + ": "
            let answer = try take(given, of: flag) ?? read(prompt)?.trimmed.nonEmpty ?? fallback
            if let answer, answer.isPrintable, let value = parse(answer) {
                answers[flag] = answer
                return value
            }
            guard terminal != nil else {
                throw Failure.usage(answer == nil ? "\(flag) is missing: \(rule)" : "\(flag) must be \(rule)")
            }
            say("!! The answer must be \(rule).")
        }
    }

    func ask(_ question: String, _ flag: String, _ given: String?, default saved: String? = nil) throws -> String {
        try ask(question, flag, given, default: saved, rule: "one line of text") { $0.nonEmpty }
    }

    /// Reads the first line of the flag's file, or asks without an echo.
    ///
    /// - Parameter repetition: The prompt for typing it again, if no service can tell a typing error.
    func secret(
        _ question: String,
        _ flag: String,
        file: String?,
        saved: String? = nil,
        repetition: String? = nil
    ) throws -> String {
        if let path = take(file, of: flag) {
            guard let line = String(try Self.text(inFile: path, flag).prefix { !$0.isNewline }).nonEmpty else {
                throw Failure.usage("\(flag) must name a file with the secret on its first line")
            }
            return line
        }
        let typed = try read(question + (saved == nil ? ": " : " [keep the saved one]: "), isSecret: true)?.nonEmpty
        guard let secret = typed ?? saved else {
            throw Failure.usage(terminal == nil ? "\(flag) is missing" : "The answer must not be empty.")
        }
        if let repetition, let typed, try read(repetition + ": ", isSecret: true) != typed {
            throw Failure.usage("The two entries differ.")
        }
        return secret
    }

    /// The error leaves out the path, which may be a secret that was given by mistake.
    static func text(inFile path: String, _ flag: String) throws -> String {
        guard let text = try? PrivateFile.readText(path) else {
            throw Failure.usage("\(flag) must name a file that can be read")
        }
        return text
    }

    /// Without a terminal, the answer is no.
    func confirm(_ question: String) throws -> Bool {
        try ["y", "yes"].contains(read(question + " (yes or no) [no]: ")?.trimmed.lowercased())
    }

    private func take(_ given: String?, of flag: String) -> String? {
        hasAsked = true
        return usedFlags.insert(flag).inserted ? given : nil
    }

    func read(_ prompt: String, isSecret: Bool = false) throws -> String? {
        guard let terminal else { return nil }
        guard let line = terminal(prompt, isSecret) else { throw EndOfInput() }
        return line
    }
}

extension StringProtocol {
    var trimmed: String { String(drop(while: \.isWhitespace).reversed().drop(while: \.isWhitespace).reversed()) }

    var nonEmpty: String? { isEmpty ? nil : String(self) }

    fileprivate var isPrintable: Bool { utf8.allSatisfy { $0 >= 32 && $0 != 127 } }
}
