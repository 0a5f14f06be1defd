/// A grid of dark and light squares, such as a QR code.
public struct SquarePattern: Hashable, Sendable {
    let isDark: [Bool]
    let rowLength: Int

    /// - Parameters:
    ///   - isDark: The squares in row-major order.
    ///   - rowLength: The number of rows and of columns.
    public init(_ isDark: [Bool], rowLength: Int) {
        precondition(rowLength > 0 && isDark.count == rowLength * rowLength, "a pattern must be square")
        self.isDark = isDark
        self.rowLength = rowLength
    }
}

extension Block {
    /// The platform's logo and name.
    public static func sign(_ name: DocumentText) -> Block {
        Block { setter, frame in
            let text = setter.set(name, TextStyle(20, face: .display, isBold: true, lineHeight: 1), width: frame.width)
            let garland = min(46, text.width)
            return [
                Strip(height: text.height + 8, keepsWithNext: true) { canvas, y in
                    canvas.garland(frame.x, y, width: garland)
                    canvas.tagged(.paragraph) { text.draw(on: canvas, frame.x, y + 8) }
                }
            ]
        }
    }

    /// A scannable pattern as wide as the column. It needs a blank margin around it.
    public static func pattern(_ pattern: SquarePattern) -> Block {
        Block { _, frame in
            [
                Strip(height: frame.width, keepsWithNext: true) { canvas, y in
                    canvas.squares(pattern.isDark, rowLength: pattern.rowLength, frame.x, y, size: frame.width)
                }
            ]
        }
    }
}
