/// A command's error, which determines the exit code.
package enum Failure: Error, CustomStringConvertible {
    /// The operation failed.
    case failed(String)
    /// The input is invalid.
    case usage(String)
    /// No node could be reached.
    case unreachable(String)

    package var exitCode: Int32 {
        switch self {
        case .failed: 1
        case .usage: 2
        case .unreachable: 3
        }
    }

    package var description: String {
        switch self {
        case .failed(let text), .usage(let text), .unreachable(let text): text
        }
    }
}
