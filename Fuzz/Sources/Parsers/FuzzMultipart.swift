import Domain
import FuzzSupport

@testable import APIPageFramework

/// The input is parsed as a `Content-Type` line and a body, and is then uploaded as a file, which must arrive unchanged.
enum FuzzMultipart: FuzzTarget {
    private static let contentType = "multipart/form-data; boundary=\"b\""

    private static func body(file: [UInt8]) -> [UInt8] {
        let field = "--b\nContent-Disposition: form-data; name=\"text\"\n\nHello\n"
        let head =
            "--b\nContent-Disposition: form-data; name=\"f\"; filename=\"C:\\é%22.txt\"\nContent-Type: text/plain\n\n"
        return (field + head).withCRLF + file + "\n--b--\n".withCRLF
    }

    static func seeds() -> [[UInt8]] { [contentType.withCRLF + [10] + body(file: [0, 13, 10, 45, 45, 255])] }

    static func run(_ bytes: [UInt8]) throws {
        let line = bytes.prefix { $0 != 10 }
        let form = try? MultipartForm(Array(bytes.dropFirst(line.count + 1)), contentType: String(lossy: line))
        for file in form?.files ?? [] {
            // The stored name is only text. It becomes a file's name when it is sent.
            let sent = MailAttachment(name: file.name, mediaType: file.mediaType, bytes: [])
            let isUnsafe = sent.name.isEmpty || sent.name.utf8.contains(UInt8(ascii: "/"))
            try require(
                !isUnsafe && (file.name + file.mediaType).utf8.allSatisfy { $0 >= 32 },
                "an unsafe file name or type"
            )
        }
        guard !bytes.contains("\n--b".withCRLF) else { return }
        let upload = try MultipartForm(body(file: bytes), contentType: contentType)
        try require(
            upload.fields == ["text": "Hello"] && upload.files.map(\.content) == [bytes[...]],
            "a file is changed"
        )
    }
}
