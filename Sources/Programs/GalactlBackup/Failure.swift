/// A command's error, which determines the exit code.
package enum Failure: Error, CustomStringConvertible {
    /// The operation failed.
    case failed(String)
    /// The input is invalid.
    case usage(String)
    /// No node could be reached.
    case unreachable(String)
    /// A backup's storage has refused a read or has not responded, so the file may well be intact.
    case unreadable(String)

    package var exitCode: Int32 {
        switch self {
        case .failed, .unreadable: 1
        case .usage: 2
        case .unreachable: 3
        }
    }

    package var description: String {
        switch self {
        case .failed(let text), .usage(let text), .unreachable(let text), .unreadable(let text): text
        }
    }

    /// Reads a file, and returns its content or its damage.
    ///
    /// - Throws: ``unreadable(_:)``, which is no verdict on the file.
    static func verdict<Value>(of read: () throws -> Value) throws(Failure) -> Result<Value, Failure> {
        do {
            return .success(try read())
        } catch Failure.unreadable(let reason) {
            throw .unreadable(reason)
        } catch {
            return .failure(.failed("\(error)"))
        }
    }

    /// Like ``verdict(of:)``, but returns nil for a damaged file.
    static func unlessDamaged<Value>(_ read: () throws -> Value?) throws(Failure) -> Value? {
        guard case .success(let value) = try verdict(of: read) else { return nil }
        return value
    }
}
