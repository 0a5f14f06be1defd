import Foundation
import Testing

@testable import PDF

/// Reads a PDF file with independent tools.
struct Reader {
    private let file: URL

    /// The reader is valid only inside the closure.
    static func read(_ bytes: [UInt8], _ look: (Reader) throws -> Void) throws {
        let name = "paper-\(UInt64.random(in: 0 ... .max)).pdf"
        let file = FileManager.default.temporaryDirectory.appending(path: name)
        try Data(bytes).write(to: file)
        defer { try? FileManager.default.removeItem(at: file) }
        try look(Reader(file: file))
    }

    /// The extractable text in page layout. Pages end with a form feed.
    func text() throws -> String { try run("pdftotext", ["-layout", file.path, "-"]) }

    /// The document's metadata, one value per line.
    func properties() throws -> String { try run("pdfinfo", [file.path]) }

    /// Decodes the QR code on a page.
    func code(onPage page: Int) throws -> String {
        let picture = file.deletingPathExtension().path
        defer { try? FileManager.default.removeItem(atPath: picture + ".png") }
        let pages = ["-f", "\(page)", "-l", "\(page)"]
        _ = try run("pdftoppm", ["-r", "100", "-gray", "-png", "-singlefile"] + pages + [file.path, picture])
        return try run("zbarimg", ["--quiet", "--raw", "-Sdisable", "-Sqrcode.enable", picture + ".png"])
    }

    private func run(_ program: String, _ arguments: [String]) throws -> String {
        let process = Process()
        let output = Pipe()
        process.executableURL = URL(filePath: "/usr/bin/\(program)")
        process.arguments = arguments
        process.standardOutput = output
        do {
            try process.run()
        } catch {
            Issue.record("\(program) is missing: `make test` installs it")
            throw error
        }
        let text = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
        process.waitUntilExit()
        return text
    }
}
