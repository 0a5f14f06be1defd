/// Keeps user-supplied text, such as an Arabic name or bidirectional control characters, from reordering the text
/// around it (UAX #9).
package enum DirectionalText {
    /// Wraps the text in a directional isolate and closes any isolates it leaves open. Purely left-to-right text is
    /// returned unchanged.
    package static func isolated(_ text: String) -> String {
        guard text.unicodeScalars.contains(where: isDirectional) else { return text }
        var isolated = String.UnicodeScalarView("\u{2068}".unicodeScalars)
        var open = 1
        for scalar in text.unicodeScalars {
            switch scalar {
            case "\u{2066}", "\u{2067}", "\u{2068}": open += 1
            // Drop an unmatched terminator, which would close the outer isolate.
            case "\u{2069}" where open == 1: continue
            case "\u{2069}": open -= 1
            default: break
            }
            isolated.append(scalar)
        }
        isolated.append(contentsOf: repeatElement("\u{2069}", count: open))
        return String(isolated)
    }

    /// Returns true for right-to-left scripts and bidirectional control characters.
    private static func isDirectional(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar.value {
        case 0x590...0x8FF, 0x200E...0x200F, 0x202A...0x202E, 0x2066...0x2069, 0xFB1D...0xFDFF, 0xFE70...0xFEFC,
            0x1_0800...0x1_0FFF, 0x1_E800...0x1_EFFF:
            true
        default: false
        }
    }
}
