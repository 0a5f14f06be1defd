import CPango

/// Text that has been broken into lines.
final class TextLayout {
    private let layout: OpaquePointer
    private let colour: Colour
    /// The width of the widest line.
    let width: Double
    let height: Double
    /// The distance from the top to the first baseline.
    let baseline: Double

    struct Line {
        let top: Double
        let height: Double
        fileprivate let x: Double
        fileprivate let baseline: Double
        fileprivate let number: Int32
    }

    /// - Parameter layout: A Pango layout, of which this object takes ownership.
    init(_ layout: OpaquePointer, _ colour: Colour) {
        self.layout = layout
        self.colour = colour
        var extents = PangoRectangle()
        pango_layout_get_extents(layout, nil, &extents)
        width = Self.points(extents.width)
        height = Self.points(extents.height)
        baseline = Self.points(pango_layout_get_baseline(layout))
    }

    deinit { g_object_unref(UnsafeMutableRawPointer(layout)) }

    private static func points(_ units: Int32) -> Double { Double(units) / Double(PANGO_SCALE) }

    var lineCount: Int { Int(pango_layout_get_line_count(layout)) }

    /// The individual lines, for splitting text across pages.
    var lines: [Line] {
        guard let iterator = pango_layout_get_iter(layout) else { return [] }
        defer { pango_layout_iter_free(iterator) }
        var lines: [Line] = []
        repeat {
            var extents = PangoRectangle()
            pango_layout_iter_get_line_extents(iterator, nil, &extents)
            lines.append(
                Line(
                    top: Self.points(extents.y),
                    height: Self.points(extents.height),
                    x: Self.points(extents.x),
                    baseline: Self.points(pango_layout_iter_get_baseline(iterator)),
                    number: Int32(lines.count)
                )
            )
        } while pango_layout_iter_next_line(iterator) != 0
        return lines
    }

    // MARK: Drawing

    /// Draws all lines.
    func draw(on canvas: Canvas, _ x: Double, _ y: Double) {
        canvas.set(colour)
        cairo_move_to(canvas.cairo, x, y)
        pango_cairo_show_layout(canvas.cairo, layout)
    }

    /// Draws one line with its top edge at `y`.
    func draw(_ line: Line, on canvas: Canvas, _ x: Double, _ y: Double) {
        canvas.set(colour)
        cairo_move_to(canvas.cairo, x + line.x, y + line.baseline - line.top)
        pango_cairo_show_layout_line(canvas.cairo, pango_layout_get_line_readonly(layout, line.number))
    }
}
