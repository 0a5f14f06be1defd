import GalaText

/// An organization's colour in sRGB, written as `#rrggbb`.
package struct BrandColor: Hashable, Sendable, LosslessStringConvertible {
    package let red: UInt8
    package let green: UInt8
    package let blue: UInt8

    package init(red: UInt8, green: UInt8, blue: UInt8) {
        self.red = red
        self.green = green
        self.blue = blue
    }

    package init?(_ text: String) {
        guard text.first == "#", let bytes = [UInt8](hexadecimal: text.dropFirst()), bytes.count == 3 else {
            return nil
        }
        self.init(red: bytes[0], green: bytes[1], blue: bytes[2])
    }

    package var description: String { "#" + [red, green, blue].hexadecimal }

    /// The contrast ratio of WCAG 2, from 1 to 21.
    package var contrastWithWhite: Double {
        let red = Self.linear(red)
        let green = Self.linear(green)
        let blue = Self.linear(blue)
        let luminance: Double = 0.2126 * red + 0.7152 * green + 0.0722 * blue
        return 1.05 / (luminance + 0.05)
    }

    /// Returns the lightest shade of this colour that has a contrast ratio with white.
    package func darkened(toContrast ratio: Double = 4.5) -> BrandColor {
        (0...100).reversed().lazy.map(shade).first { $0.contrastWithWhite >= ratio } ?? shade(percent: 0)
    }

    private func shade(percent: Int) -> BrandColor {
        func scaled(_ channel: UInt8) -> UInt8 { UInt8(Int(channel) * percent / 100) }
        return BrandColor(red: scaled(red), green: scaled(green), blue: scaled(blue))
    }

    private static func linear(_ channel: UInt8) -> Double {
        let value = Double(channel) / 255
        guard value > 0.04045 else { return value / 12.92 }
        let base = (value + 0.055) / 1.055
        // The domain has no `pow`. The power 2.4 is the square times its fifth root, which Newton's method finds.
        let square = base * base
        var root = 1.0
        for _ in 0..<12 {
            let fourth: Double = root * root * root * root
            root = (4 * root + square / fourth) / 5
        }
        return square * root
    }
}
