/// The unit of pagination, such as a paragraph or a table row. A strip is never split across pages.
///
/// Each strip knows its height in advance, so a document is paginated and its pages counted before anything is drawn.
struct Strip {
    let height: Double
    /// The space above, omitted at the top of a page.
    var space = 0.0
    /// Whether to keep the next strip on the same page.
    var keepsWithNext = false
    var group: StripGroup?
    /// - Parameter y: The top edge.
    let draw: (_ canvas: Canvas, _ y: Double) -> Void
}

/// Related strips, such as the rows of a table.
final class StripGroup {
    let tag: Canvas.Tag
    /// A header repeated on each continuation page.
    var head: Strip?

    init(_ tag: Canvas.Tag) { self.tag = tag }
}

/// The area in which strips are laid out.
struct Frame {
    let x: Double
    let width: Double
    /// The usable height of a page.
    let pageHeight: Double

    /// Returns a narrower column of the frame.
    func part(from left: Double, width: Double) -> Frame { Frame(x: x + left, width: width, pageHeight: pageHeight) }

    /// Content taller than this may be split across pages.
    var maxStripHeight: Double { pageHeight / 3 }
}

/// The strips of one page, with their positions.
struct Page {
    private(set) var strips: [(strip: Strip, y: Double)] = []

    /// Paginates strips.
    ///
    /// - Parameter heights: The usable vertical range of a page.
    static func divide(_ strips: [Strip], _ heights: ClosedRange<Double>) -> [Page] {
        var pages = [Page()]
        var y = heights.lowerBound
        for (index, strip) in strips.enumerated() {
            let isFirst = pages[pages.count - 1].strips.isEmpty
            let needed = neededHeight(strips[index...], upTo: heights.upperBound - heights.lowerBound)
            if !isFirst, y + strip.space + needed > heights.upperBound {
                pages.append(Page())
                y = heights.lowerBound
                if let head = strip.group?.head, index > 0, strips[index - 1].group === strip.group {
                    pages[pages.count - 1].strips.append((head, y))
                    y += head.height
                }
            } else if !isFirst {
                y += strip.space
            }
            pages[pages.count - 1].strips.append((strip, y))
            y += strip.height
        }
        return pages
    }

    /// Returns the height of the first strip plus those kept with it, or only its own if that exceeds a page.
    private static func neededHeight(_ strips: ArraySlice<Strip>, upTo limit: Double) -> Double {
        guard let first = strips.first else { return 0 }
        var height = first.height
        var last = first
        for next in strips.dropFirst() {
            guard last.keepsWithNext else { break }
            height += next.space + next.height
            if height > limit { return first.height }
            last = next
        }
        return height
    }

    /// Draws all strips, wrapping each group in its tag.
    ///
    /// - Parameter top: An offset added to their positions.
    func draw(on canvas: Canvas, from top: Double = 0) {
        var open: StripGroup?
        for (strip, y) in strips {
            if strip.group !== open {
                if let open { canvas.end(open.tag) }
                if let group = strip.group { canvas.begin(group.tag) }
                open = strip.group
            }
            strip.draw(canvas, top + y)
        }
        if let open { canvas.end(open.tag) }
    }
}
