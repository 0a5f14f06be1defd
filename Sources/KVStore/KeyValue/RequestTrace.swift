/// The ID of the current request, which every node that handles the request includes in its logs.
///
/// It is task-local and affects only logging.
///
/// Concurrent gets, or puts, of single keys share one message to another node, which logs it under the ID of the first.
public enum RequestTrace {
    /// The ID, at most 128 bytes of letters, digits, `.`, `-` and `_`. Nil if the request has none.
    @TaskLocal public static var id: String?
}
