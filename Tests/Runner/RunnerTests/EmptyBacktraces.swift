/// Replaces glibc's function in the test executable.
///
/// Swift Testing unwinds the stack at every `throw`, also of errors that are handled, and prints the result only with
/// `--symbolicate-backtraces`. The backtrace of a crash does not use this function.
@_cdecl("backtrace")
public func emptyBacktrace(_ addresses: UnsafeMutableRawPointer?, _ capacity: Int32) -> Int32 { 0 }
