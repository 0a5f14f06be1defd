import CPango

/// The drawing surface of a document. Lengths are in points, from the top left corner.
struct Canvas {
    let cairo: OpaquePointer

    /// A structure tag, for screen readers and text extraction (PDF 32000-1, section 14.8.4).
    enum Tag: String {
        case title = "H1"
        case heading = "H2"
        case paragraph = "P"
        case list = "L"
        case listItem = "LI"
        case label = "Lbl"
        case listBody = "LBody"
        case table = "Table"
        case row = "TR"
        case headCell = "TH"
        case cell = "TD"
        case figure = "Figure"
    }

    func set(_ colour: Colour) { cairo_set_source_rgb(cairo, colour.red, colour.green, colour.blue) }

    /// Starts a page with a white dot in its corner. This works around cairo 1.16, which reports invalid tags if the
    /// first thing drawn is a tagged colour image, such as an emoji.
    func beginPage() {
        set(.white)
        cairo_rectangle(cairo, 0, 0, 1, 1)
        cairo_fill(cairo)
    }

    /// Tags everything drawn by `draw`. Text must be in a leaf tag.
    func tagged(_ tag: Tag, _ draw: () -> Void) {
        begin(tag)
        draw()
        end(tag)
    }

    func begin(_ tag: Tag) { cairo_tag_begin(cairo, tag.rawValue, nil) }

    func end(_ tag: Tag) { cairo_tag_end(cairo, tag.rawValue) }

    /// Draws a horizontal line.
    func rule(_ x: Double, _ y: Double, _ width: Double, thickness: Double = 0.5, _ colour: Colour = .line) {
        set(colour)
        cairo_set_line_width(cairo, thickness)
        cairo_move_to(cairo, x, y)
        cairo_line_to(cairo, x + width, y)
        cairo_stroke(cairo)
    }

    func image(_ surface: OpaquePointer?, _ x: Double, _ y: Double, scale: Double) {
        cairo_save(cairo)
        cairo_translate(cairo, x, y)
        cairo_scale(cairo, scale, scale)
        cairo_set_source_surface(cairo, surface, 0, 0)
        cairo_paint(cairo)
        cairo_restore(cairo)
    }

    /// Draws a rounded rectangle.
    func frame(_ x: Double, _ y: Double, _ width: Double, _ height: Double, radius: Double, _ colour: Colour = .line) {
        set(colour)
        cairo_set_line_width(cairo, 0.75)
        cairo_new_sub_path(cairo)
        for (corner, (across, down)) in [(1.0, 0.0), (1, 1), (0, 1), (0, 0)].enumerated() {
            let turn = Double(corner - 1) * .pi / 2
            let centre = (x + radius + across * (width - 2 * radius), y + radius + down * (height - 2 * radius))
            cairo_arc(cairo, centre.0, centre.1, radius, turn, turn + .pi / 2)
        }
        cairo_close_path(cairo)
        cairo_stroke(cairo)
    }

    /// Draws a grid of dark squares.
    ///
    /// - Parameter size: The width and height of the whole grid.
    func squares(_ isDark: [Bool], rowLength: Int, _ x: Double, _ y: Double, size: Double) {
        let side = size / Double(rowLength)
        set(.black)
        for (row, start) in stride(from: 0, to: isDark.count, by: rowLength).enumerated() {
            var column = 0
            while column < rowLength {
                let run = isDark[(start + column)..<(start + rowLength)].prefix { $0 }.count
                if run > 0 {
                    let origin = (x + Double(column) * side, y + Double(row) * side)
                    cairo_rectangle(cairo, origin.0, origin.1, Double(run) * side, side)
                }
                column += max(1, run)
            }
        }
        cairo_fill(cairo)
    }

    /// Draws the platform's logo: three lamps on a cord.
    func garland(_ x: Double, _ y: Double, width: Double) {
        let scale = width / 60
        set(.soft)
        cairo_set_line_width(cairo, 1.2 * scale)
        cairo_move_to(cairo, x + scale, y + scale)
        cairo_curve_to(
            cairo,
            x + 20.3 * scale,
            y + 8.3 * scale,
            x + 39.7 * scale,
            y + 8.3 * scale,
            x + 59 * scale,
            y + scale
        )
        cairo_stroke(cairo)
        for (across, down) in [(14.0, 8.0), (30, 9.5), (46, 8)] {
            cairo_new_sub_path(cairo)
            cairo_arc(cairo, x + across * scale, y + down * scale, 3 * scale, 0, 2 * .pi)
            set(.lamp)
            cairo_fill_preserve(cairo)
            set(.lampEdge)
            cairo_set_line_width(cairo, 0.5 * scale)
            cairo_stroke(cairo)
        }
    }
}
