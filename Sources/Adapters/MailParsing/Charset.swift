import CGMime

/// Decodes text as mail programs do, which is often not as it is labelled.
enum Charset {
    private static let western = "windows-1252"
    /// Labels that programs use for a larger character set (WHATWG Encoding, section 4.2).
    private static let supersets = [
        "euc-kr": "cp949", "gb2312": "gb18030", "gbk": "gb18030", "iso-8859-9": "windows-1254",
        "ks_c_5601-1987": "cp949", "shift_jis": "cp932",
    ]
    /// Labels that are also the default of programs that do not know their text's encoding.
    private static let doubtful = ["", "ascii", "us-ascii", "iso-8859-1", "latin1", "utf-8", "utf8"]

    /// Returns the text with LF at the ends of lines. Call it only inside ``MIMEEntity/withParsed(_:_:)``.
    static func text(_ bytes: ArraySlice<UInt8>, labelled label: String?) -> String {
        var lines: [UInt8] = []
        var previous: UInt8 = 0
        for byte in utf8(bytes, labelled: label) {
            if byte == 13 { lines.append(10) } else if byte != 0, byte != 10 || previous != 13 { lines.append(byte) }
            previous = byte
        }
        return String(decoding: lines.dropFirst(lines.starts(with: [0xEF, 0xBB, 0xBF]) ? 3 : 0), as: UTF8.self)
    }

    /// Converts the text and changes nothing else. Call it only inside ``MIMEEntity/withParsed(_:_:)``.
    static func utf8(_ bytes: ArraySlice<UInt8>, labelled label: String?) -> [UInt8] {
        let label = label ?? ""
        let converted = doubtful.contains(label) ? nil : utf8(bytes, from: supersets[label] ?? label)
        return converted ?? guessed(bytes)
    }

    /// Text in Windows-1252 hardly ever contains a valid UTF-8 sequence.
    private static func guessed(_ bytes: ArraySlice<UInt8>) -> [UInt8] {
        var valid = 0
        var invalid = 0
        for scalar in String(decoding: bytes, as: UTF8.self).unicodeScalars where !scalar.isASCII {
            if scalar == "\u{FFFD}" { invalid += 1 } else { valid += 1 }
        }
        return (invalid > valid ? utf8(bytes, from: western) : nil) ?? Array(bytes)
    }

    /// Returns nil for an unknown character set. Invalid bytes are skipped.
    private static func utf8(_ bytes: ArraySlice<UInt8>, from charset: String) -> [UInt8]? {
        guard charset.utf8.count <= 40, !bytes.isEmpty, let filter = g_mime_filter_charset_new(charset, "utf-8")
        else { return nil }
        defer { g_object_unref(filter) }
        var input = bytes.map(CChar.init(bitPattern:))
        return input.withUnsafeMutableBufferPointer { input in
            var output: UnsafeMutablePointer<CChar>?
            var count = 0
            var prespace = 0
            g_mime_filter_complete(filter, input.baseAddress, input.count, 0, &output, &count, &prespace)
            return Array(UnsafeRawBufferPointer(start: output, count: count))
        }
    }
}
