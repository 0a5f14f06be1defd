import Foundation
import Glibc
import NIOCore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling

@Suite struct LineWriterTests {
    private let pipe = Pipe()
    private let writer: LineWriter

    init() { writer = LineWriter(pipe.fileHandleForWriting.fileDescriptor) }

    private func write(_ text: String) { writer.write(ByteBuffer(string: text + "\n")) }

    /// Drains the pipe.
    private func read() throws -> [String] {
        let descriptor = pipe.fileHandleForReading.fileDescriptor
        var bytes = [UInt8](repeating: 0, count: 1 << 20)
        let count = Glibc.read(descriptor, &bytes, bytes.count)
        try requireComparison(count, >, 0)
        return String(decoding: bytes[..<count], as: UTF8.self).split(separator: "\n").map(String.init)
    }

    @Test func aFullPipeDropsLinesAndTheNextWriteReportsTheirNumber() throws {
        let line = String(repeating: "x", count: 999)
        // A pipe holds 64 KiB, so a blocking writer would hang here.
        for _ in 0..<200 { write(line) }
        let taken = try read()
        expectComparison(taken.count, <, 200)
        expectAll(taken.dropLast()) { $0 == line }
        write("again")
        let later = try read()
        let whole = taken.filter { $0 == line }.count
        try requireComparison(later.count, ==, 2)
        expectContains(later[0], "\"lines\":\(200 - whole)")
        expectEqual(later.last, "again")
    }

    @Test func aTruncatedLineDoesNotRunIntoTheNext() throws {
        write(String(repeating: "y", count: 100_000))
        let taken = try read()
        try requireComparison(taken.count, ==, 1)
        expectComparison(taken[0].count, <, 100_000)
        write("next")
        try expectEqual(read().last, "next")
    }
}
