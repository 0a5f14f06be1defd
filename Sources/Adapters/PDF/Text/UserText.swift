/// Sanitizes user input for documents.
///
/// Bidirectional control characters may affect only the input itself: isolates that it opens are closed, and it cannot
/// close one that it did not open (UAX #9, section 2.7).
enum UserText {
    private static let isolate: Unicode.Scalar = "\u{2068}"
    private static let isolateEnd: Unicode.Scalar = "\u{2069}"

    /// Removes control characters, noncharacters, and combining marks stacked high enough to cover adjacent lines.
    ///
    /// - Parameter lines: Whether to keep line breaks instead of replacing them with spaces.
    static func cleaned(_ text: String, lines: Bool = false) -> String {
        var cleaned = String.UnicodeScalarView()
        var openIsolates = 0
        var marks = 0
        var last: Unicode.Scalar = "\n"
        func close() {
            cleaned.append(contentsOf: repeatElement(isolateEnd, count: openIsolates))
            openIsolates = 0
        }
        for scalar in text.unicodeScalars {
            defer { last = scalar }
            marks = scalar.isMark ? marks + 1 : 0
            // Tibetan stacks whole letters as marks; no other script has more than four on one letter.
            if marks > ((0xF00...0xFFF).contains(scalar.value) ? 8 : 4) { continue }
            switch scalar.value {
            case 0x0A where last == "\r": continue
            case 0x0A...0x0D, 0x85, 0x2028, 0x2029:
                // Bidirectional state ends with the paragraph.
                if lines { close() }
                cleaned.append(lines ? "\n" : " ")
            case 0x09: cleaned.append(" ")
            case 0..<0x20, 0x7F..<0xA0, 0xFEFF, 0xFDD0...0xFDEF: continue
            case let value where value & 0xFFFE == 0xFFFE: continue
            case 0x2066...0x2068:
                openIsolates += 1
                cleaned.append(scalar)
            case 0x2069:
                guard openIsolates > 0 else { continue }
                openIsolates -= 1
                cleaned.append(scalar)
            default: cleaned.append(scalar)
            }
        }
        close()
        return String(cleaned)
    }

    /// Wraps sanitized text in an isolate, so that its direction cannot reorder the surrounding text.
    static func isolated(_ text: String) -> String {
        text.isEmpty ? "" : "\(isolate)\(text)\(isolateEnd)"
    }
}

extension Unicode.Scalar {
    /// Whether the scalar is a combining mark.
    fileprivate var isMark: Bool {
        guard value >= 0x300 else { return false }
        let category = properties.generalCategory
        return category == .nonspacingMark || category == .enclosingMark
    }
}
