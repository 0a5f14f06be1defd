import Glibc

@testable import KVStoreHarness

/// This process's peak memory use.
///
/// Does not use `getrusage`, whose figure is inherited from the parent process.
func peakMemoryBytes() -> Int {
    guard let file = fopen("/proc/self/status", "r") else { return 0 }
    defer { fclose(file) }
    var line = [CChar](repeating: 0, count: 256)
    while fgets(&line, Int32(line.count), file) != nil {
        let text = String(decoding: line.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
        guard text.hasPrefix("VmHWM:") else { continue }
        return 1024 * (Int(text.filter { $0.isASCII && $0.isNumber }) ?? 0)
    }
    return 0
}
