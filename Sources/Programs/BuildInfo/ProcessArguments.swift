import Glibc

package enum ProcessArguments {
    /// The arguments after the program's name.
    ///
    /// Swift looks for them beside the environment, and finds none if a preloaded library such as libfaketime has moved
    /// that. The kernel still has them.
    package static var current: [String] {
        guard CommandLine.arguments.isEmpty, let file = fopen("/proc/self/cmdline", "r") else {
            return Array(CommandLine.arguments.dropFirst())
        }
        defer { fclose(file) }
        var bytes: [UInt8] = []
        while let byte = UInt8(exactly: fgetc(file)) { bytes.append(byte) }
        return bytes.dropLast().split(separator: 0, omittingEmptySubsequences: false).dropFirst()
            .map { String(decoding: $0, as: UTF8.self) }
    }
}
