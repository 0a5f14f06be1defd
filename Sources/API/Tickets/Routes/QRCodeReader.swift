package import APIRequestHandling
import APISiteServices
import ChildProcesses
import HTTPTypes

/// Finds QR codes in a camera frame with ZBar, for browsers that have no `BarcodeDetector`.
///
/// `zbarimg` runs as a child process with limits, so that no picture can crash a node that holds replicas.
package struct QRCodeReader: Sendable {
    package static let shared = QRCodeReader()
    package static let notInstalled = ProblemKind("no-scanner", 503, "This node cannot read codes from pictures.")

    /// The statuses of `zbarimg` for a picture with and without a code.
    private static let successes: [Int32] = [0, 4]

    /// ImageMagick reads the picture for ZBar. Its limits reject a huge one before it is decoded.
    private let process = ChildProcess(
        memoryBytes: 512 << 20,
        seconds: 3,
        outputBytes: 64 << 10,
        environment: [
            "MAGICK_THREAD_LIMIT": "1", "MAGICK_WIDTH_LIMIT": "4096", "MAGICK_HEIGHT_LIMIT": "4096",
            "MAGICK_DISK_LIMIT": "0",
        ]
    )
    /// The queue is short, because a frame that has waited long is out of date.
    private let slots = ProcessSlots(running: 2, waiting: 8)

    /// Returns the text of each QR code in a JPEG picture.
    ///
    /// - Throws: 422 if the picture cannot be read, or 503 if the node is busy or lacks ZBar.
    package func codes(inBase64 text: String) async throws -> [String] {
        let plain = text.replacing("+", with: "-").replacing("/", with: "_").replacing("=", with: "")
        let frame = (Base64.decodeForAddresses(plain) ?? [])[...]
        guard frame.starts(with: [0xFF, 0xD8, 0xFF]) else { throw Self.unreadable }
        // The prefix selects the JPEG decoder, so that the content cannot select another one. ImageMagick refuses
        // `/dev/stdin` for an in-memory file, and would copy `-` to a temporary file.
        let command = ["zbarimg", "--quiet", "--raw", "--nodbus", "-Sdisable", "-Sqrcode.enable", "jpeg:fd:0"]
        let (status, output) = try await slots.run { try await process.run(command, input: frame) }
        if status == ChildProcess.notFound {
            let kind = Self.notInstalled
            let detail = "Type the code, or ask the operator to install zbar-tools."
            throw Problem(status: .serviceUnavailable, code: kind.code, title: kind.title, detail: detail)
        }
        guard Self.successes.contains(status) else { throw Self.unreadable }
        return output.split(separator: UInt8(ascii: "\n")).prefix(10).map { String(decoding: $0, as: UTF8.self) }
    }

    private static let unreadable =
        DomainError.invalid("/image", "not-a-picture", "must be a JPEG picture of at most 4096 × 4096 pixels")
}
