import Foundation
import TestAssertions
import Testing

@testable import PDF

@Suite struct DocumentLetterheadTests {
    private static let png = Array(
        Data(
            base64Encoded:
                "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAIAAACQd1PeAAAADElEQVR4nGP4z8AAAAMBAQDJ/pLvAAAAAElFTkSuQmCC"
        ) ?? Data()
    )

    private static func print(_ logo: DocumentLogo) throws -> [UInt8] {
        var letterhead = DocumentLetterhead(name: "River Homes", lines: ["1 Quay"], site: "")
        letterhead.logo = logo
        let parts = [letterhead.blocks, letterhead.blocks]
        return try Document(title: "A", language: .english, author: "B", madeAt: 0, parts: parts).print().bytes
    }

    private static func images(in file: [UInt8]) -> Int { file.ranges(of: Array("/Subtype /Image".utf8)).count }

    @Test func aLogoIsEmbeddedOnceAndReuseChangesNoByte() throws {
        let logo = DocumentLogo(png: Self.png)
        let first = try Self.print(logo)
        expectEqual(Self.images(in: first), 1)
        try expectEqual(Self.print(logo), first)
        try expectEqual(Self.print(DocumentLogo(png: Self.png)), first)
    }

    @Test(arguments: [0, 20, 45]) func aDamagedLogoIsLeftOut(length: Int) throws {
        let file = try Self.print(DocumentLogo(png: Array(Self.png.prefix(length))))
        expectEqual(Self.images(in: file), 0)
        try Reader.read(file) { reader in
            let text = try reader.text()
            expectContains(text, "River Homes")
            expectContains(text, "1 Quay")
        }
    }
}
