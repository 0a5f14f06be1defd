import APISiteServices

/// The style sheet for a charity's colour. The content security policy forbids inline styles, so it is an asset whose
/// name contains the colour: `brand-c2185b.css`.
///
/// The colour itself is only a stripe. Text and its backgrounds use darker shades, so any colour meets WCAG AA.
struct BrandPalette: Sendable {
    private static let prefix = "brand-"
    private static let suffix = ".css"

    private let color: BrandColor

    init(_ color: BrandColor) { self.color = color }

    static func named(_ fileName: String) -> BrandPalette? {
        guard fileName.hasPrefix(prefix), fileName.hasSuffix(suffix) else { return nil }
        return BrandColor("#" + String(fileName.dropFirst(prefix.count).dropLast(suffix.count))).map(BrandPalette.init)
    }

    var fileName: String { Self.prefix + String(color.description.dropFirst()) + Self.suffix }

    /// The shade for the header, buttons and links. A contrast of 6.5:1 against white leaves 4.5:1 against soft text
    /// and tinted notes.
    var surface: BrandColor { color.darkened(toContrast: 6.5) }

    var styleSheet: String {
        """
        :root { --brand: \(color); --night: \(surface); }
        @media (prefers-color-scheme: light) { :root { --act: \(surface); --link: \(surface); } }
        @media (prefers-color-scheme: dark) { :root { --night: \(color.darkened(toContrast: 11)); } }
        @media (prefers-contrast: more) { :root { --link: var(--ink); } }

        """
    }
}
