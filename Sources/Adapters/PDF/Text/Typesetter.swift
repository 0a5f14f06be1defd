import CPango

/// Lays out text with Pango. Belongs to one document and must live within ``Fonts/use(_:)``.
final class Typesetter {
    private let context: OpaquePointer
    private let language: String
    private let yields: Bool
    private var fonts: [TextStyle: Font] = [:]
    private var figureWidths: [FigureShape: Double] = [:]
    /// Characters that no installed font covers. They are drawn as boxes.
    private(set) var missing: Set<Unicode.Scalar> = []

    private struct Font {
        let description: OpaquePointer
        let attributes: OpaquePointer
    }

    /// A cache key for figure widths. Digits are tabular, so only the pattern of digits and signs matters.
    private struct FigureShape: Hashable {
        let text: String
        let style: TextStyle
    }

    /// - Parameters:
    ///   - cairo: The context on which text will be drawn.
    ///   - fonts: Pango's font map.
    ///   - language: Selects glyph variants for characters that languages share.
    ///   - yields: Whether ``yield()`` has an effect.
    init(for cairo: OpaquePointer, _ fonts: UnsafeMutablePointer<PangoFontMap>, language: String, yields: Bool) {
        self.language = language
        self.yields = yields
        context = pango_font_map_create_context(fonts)
        pango_cairo_update_context(cairo, context)
        pango_context_set_language(context, pango_language_from_string(language))
        pango_context_set_base_dir(context, PANGO_DIRECTION_LTR)
        pango_context_set_round_glyph_positions(context, 0)
    }

    deinit {
        for font in fonts.values {
            pango_font_description_free(font.description)
            pango_attr_list_unref(font.attributes)
        }
        g_object_unref(UnsafeMutableRawPointer(context))
    }

    /// Lets a waiting document render, if this one is long.
    func yield() { if yields { Fonts.yield() } }

    /// Lays out text.
    ///
    /// - Parameter width: The wrap width; nil for no wrapping. Longer words are broken.
    func set(
        _ content: DocumentText,
        _ style: TextStyle,
        width: Double? = nil,
        _ alignment: TextAlignment = .left
    ) -> TextLayout {
        let key = LayoutCache.Key(
            text: Array(content.text.utf8),
            isWritten: content.isWritten,
            style: style,
            width: width,
            alignment: alignment,
            language: language
        )
        if let known = LayoutCache[key] { return known }
        let layout = layout(content.text, style)
        let isRightToLeft =
            content.isWritten && !content.text.contains("\n") && Self.isRightToLeft(layout, content.text)
        // Pango mirrors the alignment of text whose direction differs from its context.
        let side =
            switch alignment {
            case .centre: PANGO_ALIGN_CENTER
            case .left: isRightToLeft ? PANGO_ALIGN_RIGHT : PANGO_ALIGN_LEFT
            case .right: isRightToLeft ? PANGO_ALIGN_LEFT : PANGO_ALIGN_RIGHT
            case .natural: PANGO_ALIGN_LEFT
            }
        if !content.isWritten { pango_layout_set_auto_dir(layout, 0) }
        pango_layout_set_alignment(layout, side)
        if let width { pango_layout_set_width(layout, Int32(max(1, width) * Double(PANGO_SCALE))) }
        Self.usePlainSpaces(in: layout, content.text)
        let text = TextLayout(layout, style.colour)
        if pango_layout_get_unknown_glyphs_count(layout) > 0 {
            noteMissing(content.text, style)
        } else if !yields {
            LayoutCache.keep(text, for: key)
        }
        return text
    }

    /// Replaces the no-break spaces of Latin-1 text that fits on one line. cairo would embed the font a second time for
    /// that one character.
    private static func usePlainSpaces(in layout: OpaquePointer, _ text: String) {
        let scalars = text.unicodeScalars
        guard scalars.contains("\u{A0}"), scalars.allSatisfy({ $0.value <= 0xFF }) else { return }
        let plain = String(String.UnicodeScalarView(scalars.map { $0 == "\u{A0}" ? " " : $0 }))
        pango_layout_set_text(layout, plain, Int32(plain.utf8.count))
        if pango_layout_get_line_count(layout) > 1 { pango_layout_set_text(layout, text, Int32(text.utf8.count)) }
    }

    private static func isRightToLeft(_ layout: OpaquePointer, _ text: String) -> Bool {
        // The first right-to-left script, Hebrew, starts at this UTF-8 lead byte.
        guard text.utf8.contains(where: { $0 >= 0xD6 }) else { return false }
        let line = pango_layout_get_line_readonly(layout, 0)
        return pango_layout_line_get_resolved_direction(line) == PANGO_DIRECTION_RTL
    }

    /// Returns a figure's width. Digits are tabular, so each pattern is measured once.
    func width(ofFigure text: String, _ style: TextStyle) -> Double {
        let shape = FigureShape(text: String(text.map { $0.isASCII && $0.isNumber ? "0" : $0 }), style: style)
        if let known = figureWidths[shape] { return known }
        let width = set(DocumentText(own: shape.text), style).width
        figureWidths[shape] = width
        return width
    }

    private func layout(_ text: String, _ style: TextStyle) -> OpaquePointer {
        guard let layout = pango_layout_new(context) else { fatalError("unreachable: glib aborts when out of memory") }
        let font = font(style)
        pango_layout_set_font_description(layout, font.description)
        pango_layout_set_attributes(layout, font.attributes)
        pango_layout_set_wrap(layout, PANGO_WRAP_WORD_CHAR)
        pango_layout_set_text(layout, text, Int32(text.utf8.count))
        return layout
    }

    private func font(_ style: TextStyle) -> Font {
        if let known = fonts[style] { return known }
        guard let description = pango_font_description_new(), let attributes = pango_attr_list_new() else {
            fatalError("unreachable: glib aborts when out of memory")
        }
        pango_font_description_set_family(description, style.face.families)
        pango_font_description_set_absolute_size(description, style.size * Double(PANGO_SCALE))
        pango_font_description_set_weight(description, style.isBold ? PANGO_WEIGHT_BOLD : PANGO_WEIGHT_NORMAL)
        pango_attr_list_insert(attributes, pango_attr_line_height_new(style.lineHeight))
        // One ligature in a title, as in "gift", would embed its font a second time.
        let features = style.face == .display ? "lnum, tnum, -liga" : "lnum, tnum"
        pango_attr_list_insert(attributes, pango_attr_font_features_new(features))
        // An inserted hyphen would look like part of a number or an address.
        pango_attr_list_insert(attributes, pango_attr_insert_hyphens_new(0))
        let font = Font(description: description, attributes: attributes)
        fonts[style] = font
        return font
    }

    private func noteMissing(_ text: String, _ style: TextStyle) {
        for scalar in Set(text.unicodeScalars).subtracting(missing) {
            let layout = layout(String(scalar), style)
            if pango_layout_get_unknown_glyphs_count(layout) > 0 { missing.insert(scalar) }
            g_object_unref(UnsafeMutableRawPointer(layout))
        }
    }
}
