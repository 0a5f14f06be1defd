/// An sRGB colour.
public struct Colour: Hashable, Sendable {
    let red: Double
    let green: Double
    let blue: Double

    /// - Parameter hex: The colour in CSS notation, such as `0x12303A`.
    public init(_ hex: UInt32) {
        red = Double(hex >> 16 & 0xFF) / 255
        green = Double(hex >> 8 & 0xFF) / 255
        blue = Double(hex & 0xFF) / 255
    }

    /// Primary text.
    public static let ink = Colour(0x12303A)
    /// Secondary text.
    public static let soft = Colour(0x48616A)
    /// Thin lines between rows.
    public static let line = Colour(0xD3DAD4)
    /// The accent colour.
    public static let lamp = Colour(0xFFC83D)
    static let lampEdge = Colour(0x8F5F00)
    static let black = Colour(0)
    static let white = Colour(0xFFFFFF)
}

/// A text style. Lengths are in points (1/72 inch).
public struct TextStyle: Hashable, Sendable {
    /// A font family. Missing glyphs fall back to other installed fonts.
    public enum Face: Hashable, Sendable {
        /// For titles and large figures.
        case display
        /// For everything else.
        case text

        var families: String {
            switch self {
            case .display: "Linux Biolinum O,Linux Biolinum,Noto Sans"
            case .text: "Noto Sans"
            }
        }
    }

    public var face: Face
    public var size: Double
    public var isBold: Bool
    public var colour: Colour
    /// A multiple of the font's natural line height.
    public var lineHeight: Double

    public init(
        _ size: Double,
        face: Face = .text,
        isBold: Bool = false,
        colour: Colour = .ink,
        lineHeight: Double = 1.1
    ) {
        self.face = face
        self.size = size
        self.isBold = isBold
        self.colour = colour
        self.lineHeight = lineHeight
    }

    public static let title = TextStyle(28, face: .display, isBold: true, lineHeight: 1)
    public static let heading = TextStyle(16, face: .display, isBold: true, lineHeight: 1)
    public static let body = TextStyle(10.5)
    /// Bold body text.
    public static let strong = TextStyle(10.5, isBold: true)
    /// Captions and details.
    public static let small = TextStyle(8.5, colour: .soft)
    /// The text directly below a title.
    public static let lead = TextStyle(12, colour: .soft)
}

/// The horizontal alignment of text in its column.
public enum TextAlignment: Hashable, Sendable {
    /// Left-aligned, even for right-to-left text.
    case left
    case right
    case centre
    /// Aligned to the start of the writing direction.
    case natural
}
