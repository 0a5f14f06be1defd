/// Long text that is typically pasted from a document. Line endings and tabs are normalized, and the ends trimmed.
package struct PastedTextRule: Rule {
    private let characters: ClosedRange<Int>

    package init(_ characters: ClosedRange<Int>) { self.characters = characters }

    package var schema: Schema { .string(length: characters) }
    package var example: JSONInput { .string("1. Welcome\n2. The summer fair") }

    package func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> String? {
        let rule = TextRule.text(characters, lines: true)
        guard case .string(let text) = input else { return rule.read(input, &errors) }
        var bytes: [UInt8] = []
        var previous: UInt8 = 0
        for byte in text.utf8 {
            switch byte {
            case 0x0D: bytes.append(0x0A)
            case 0x0A where previous == 0x0D: break
            case 0x09: bytes += "    ".utf8
            default: bytes.append(byte)
            }
            previous = byte
        }
        return rule.read(.string(String(decoding: bytes, as: UTF8.self).trimmed), &errors)
    }
}
