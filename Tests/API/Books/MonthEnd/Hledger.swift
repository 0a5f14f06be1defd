import Foundation

enum Hledger {
    /// Returns the balance of each account, or nil if hledger refuses the journal.
    static func balances(_ journal: String, _ query: String...) throws -> [String: String]? {
        let file = FileManager.default.temporaryDirectory.appending(path: "books-\(UUID()).journal")
        try Data(journal.utf8).write(to: file)
        defer { try? FileManager.default.removeItem(at: file) }
        let process = Process()
        let output = Pipe()
        process.executableURL = URL(filePath: "/usr/bin/hledger")
        process.arguments = ["-f", file.path, "balance", "--no-total", "-O", "csv"] + query
        process.environment = ["LANG": "C.UTF-8"]
        process.standardOutput = output
        process.standardError = output
        try process.run()
        let text = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
        process.waitUntilExit()
        guard process.terminationStatus == 0 else { return nil }
        return text.matches(of: /"(.*)","(.*)"/).dropFirst().reduce(into: [:]) { $0[String($1.1)] = String($1.2) }
    }
}
