import API
import FoundationEssentials
import Logging
import ServiceLifecycle

/// Polls the operator accounts file every second, so that removed accounts and revoked tokens take effect without a
/// restart. An invalid file is ignored and logged once.
struct AccountsFileWatcher: Service {
    let path: String
    let operators: Operators
    /// The file's contents at startup.
    let text: Data
    let logger: Logger

    func run() async throws {
        try? await cancelWhenGracefulShutdown {
            var known = text
            while true {
                try await Task.sleep(for: .seconds(1))
                guard let text = try? Data(contentsOf: URL(filePath: path)), text != known else { continue }
                known = text
                do throws(AccountFile.Unusable) {
                    operators.replace(try AccountFile(text: text))
                    logger.notice("Reloaded the operator accounts file.", metadata: ["file": "\(path)"])
                } catch {
                    logger.error(
                        "The changed operator accounts file is invalid; keeping the previous accounts.",
                        metadata: ["file": "\(path)", "rule": "\(error)"]
                    )
                }
            }
        }
    }
}
