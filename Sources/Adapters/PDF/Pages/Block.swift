/// A layout element, which may span pages. Blocks are stacked vertically.
public struct Block: Sendable {
    let strips: @Sendable (Typesetter, Frame) -> [Strip]

    /// - Parameter strips: Splits the block into strips that are never broken across pages.
    init(_ strips: @escaping @Sendable (Typesetter, Frame) -> [Strip]) { self.strips = strips }

    /// Vertical space, dropped at a page break.
    public static func space(_ height: Double) -> Block {
        Block { _, _ in [Strip(height: 0, space: height, keepsWithNext: true) { _, _ in }] }
    }

    /// A full-width horizontal rule.
    public static func rule(_ colour: Colour = .line) -> Block {
        Block { _, frame in [Strip(height: 1) { canvas, y in canvas.rule(frame.x, y + 0.5, frame.width, colour) }] }
    }

    // MARK: Text

    /// The document title. Long titles use smaller type.
    public static func title(_ content: DocumentText) -> Block {
        Block { setter, frame in
            var style = TextStyle.title
            var text = setter.set(content, style, width: frame.width)
            for size in [24.0, 20, 16] where text.lineCount > 2 {
                style.size = size
                text = setter.set(content, style, width: frame.width)
            }
            return text.strips(.title, frame, keepsWithNext: true)
        }
    }

    /// A section heading, kept on the same page as the next block.
    public static func heading(_ content: DocumentText) -> Block {
        Block { setter, frame in
            var strips = setter.set(content, .heading, width: frame.width).strips(.heading, frame, keepsWithNext: true)
            strips[0].space = 18
            return strips
        }
    }

    public static func paragraph(
        _ content: DocumentText,
        _ style: TextStyle = .body,
        _ alignment: TextAlignment = .natural
    ) -> Block {
        Block { setter, frame in setter.set(content, style, width: frame.width, alignment).strips(.paragraph, frame) }
    }

    // MARK: Layout

    /// This block, with its end on the same page as the next block.
    var keptWithNext: Block {
        Block { setter, frame in
            var kept = strips(setter, frame)
            if let last = kept.indices.last { kept[last].keepsWithNext = true }
            return kept
        }
    }

    /// Two columns of blocks, kept on one page.
    ///
    /// - Parameters:
    ///   - width: The width of the right column.
    ///   - gap: The space between the columns.
    public static func beside(_ left: [Block], _ right: [Block], width: Double, gap: Double = 24) -> Block {
        Block { setter, frame in
            let leftWidth = max(1, frame.width - width - gap)
            let columns = [
                Column(left, setter, frame.part(from: 0, width: leftWidth)),
                Column(right, setter, frame.part(from: leftWidth + gap, width: width)),
            ]
            let height = columns.reduce(0) { max($0, $1.height) }
            return [Strip(height: height) { canvas, y in for column in columns { column.draw(on: canvas, y) } }]
        }
    }

    /// A stack of blocks that is never split, whatever its height.
    private struct Column {
        let page: Page
        let height: Double

        init(_ blocks: [Block], _ setter: Typesetter, _ frame: Frame) {
            let strips = blocks.flatMap { $0.strips(setter, frame) }
            page = Page.divide(strips, 0...Double.greatestFiniteMagnitude)[0]
            height = page.strips.last.map { $0.y + $0.strip.height } ?? 0
        }

        func draw(on canvas: Canvas, _ y: Double) { page.draw(on: canvas, from: y) }
    }
}

extension TextLayout {
    /// Returns one strip, or one per line if the text is tall.
    func strips(_ tag: Canvas.Tag, _ frame: Frame, keepsWithNext: Bool = false) -> [Strip] {
        guard height > frame.maxStripHeight else {
            return [
                Strip(height: height, keepsWithNext: keepsWithNext) { canvas, y in
                    canvas.tagged(tag) { self.draw(on: canvas, frame.x, y) }
                }
            ]
        }
        let lines = lines
        return lines.enumerated().map { index, line in
            // Avoid widows and orphans.
            let isEdge = index == 0 || index == lines.count - 2
            return Strip(height: line.height, keepsWithNext: isEdge || keepsWithNext && index == lines.count - 1) {
                canvas,
                y in
                canvas.tagged(tag) { self.draw(line, on: canvas, frame.x, y) }
            }
        }
    }
}
