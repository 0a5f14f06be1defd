import APIRequestHandling
import APISiteServices
import MailParsing

extension MailParser {
    /// Calls the node's parser, and refuses the request if too many mails are waiting for it.
    static func withShared<Value>(_ body: (MailParser) async throws -> Value) async throws -> Value {
        do { return try await body(shared) } catch is Overloaded {
            throw Problem.overloaded("Too many mails are waiting to be read.")
        }
    }
}
