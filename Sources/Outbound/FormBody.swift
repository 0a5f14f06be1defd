/// A body of the type `application/x-www-form-urlencoded`.
enum FormBody {
    static func encode(_ fields: [(String, String)]) -> [UInt8] {
        Array(fields.map { "\($0)=\(escape($1))" }.joined(separator: "&").utf8)
    }

    private static func escape(_ text: String) -> String {
        text.utf8.map { byte in
            let character = Character(Unicode.Scalar(byte))
            if character.isASCII, character.isLetter || character.isNumber || "_.-~".contains(character) {
                return String(character)
            }
            return character == " " ? "+" : (byte < 16 ? "%0" : "%") + String(byte, radix: 16, uppercase: true)
        }.joined()
    }
}
