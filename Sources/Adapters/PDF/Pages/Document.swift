import CPango

public enum PaperSize: String, Hashable, Sendable, CaseIterable {
    /// 210 × 297 mm.
    case a4
    /// 8.5 × 11 inches.
    case letter

    /// Width and height in points.
    var points: (width: Double, height: Double) {
        switch self {
        case .a4: (595.276, 841.89)
        case .letter: (612, 792)
        }
    }
}

/// A document to render as PDF. Rendering is deterministic: with the same fonts, a document always yields the same
/// bytes.
public struct Document: Sendable {
    /// The title in the PDF metadata.
    public var title: String
    /// The language of the built-in strings.
    public var language: DocumentLanguage
    /// The author in the PDF metadata.
    public var author: String
    /// The creation date in milliseconds since 1970, which is the time of the documented event.
    public var madeAt: Int64
    public var size: PaperSize
    /// The footer of each page.
    public var foot: DocumentText
    /// Whether the footer of a multi-page document shows page numbers.
    public var hasPageNumbers = true
    /// The sections. Each starts on a new page.
    public var parts: [[Block]]
    /// Whether the pages are turned sideways and have narrow margins, for wide tables.
    var isLandscape = false
    /// Whether a document of one page shows its number too.
    var numbersSinglePage = false
    /// Whether rendering lets other documents go first. See ``Fonts/yield()``.
    package internal(set) var isLong = false

    private var margin: Double { isLandscape ? 40 : 68 }
    private var pageSize: (width: Double, height: Double) {
        isLandscape ? (size.points.height, size.points.width) : size.points
    }
    private static let footerHeight = 64.0

    public init(
        title: String,
        language: DocumentLanguage,
        author: String,
        madeAt: Int64,
        size: PaperSize = .a4,
        foot: DocumentText = "",
        parts: [[Block]]
    ) {
        self.title = title
        self.language = language
        self.author = author
        self.madeAt = madeAt
        self.size = size
        self.foot = foot
        self.parts = parts
    }

    /// Joins letters to different people, without page numbers that would run through all of them.
    package init(letters: [Document]) {
        let note = Block.paragraph("There is no letter to print.")
        self = letters.first ?? Document(title: "Letters", language: .english, author: "", madeAt: 0, parts: [[note]])
        parts += letters.dropFirst().flatMap(\.parts)
        hasPageNumbers = false
        isLong = true
    }

    public struct Printed: Sendable {
        /// The PDF file.
        public let bytes: [UInt8]
        /// The page count.
        public let pages: Int
        /// Characters that no installed font covers. They are drawn as boxes.
        public let missing: Set<Unicode.Scalar>
    }

    /// Renders the document. Blocks the calling thread for a few milliseconds, and while another document renders.
    /// Servers should use ``DocumentRenderer``.
    public func print() throws(RenderError) -> Printed {
        try Fonts.use { fonts throws(RenderError) in try print(with: fonts) }
    }

    private func print(with fonts: UnsafeMutablePointer<PangoFontMap>) throws(RenderError) -> Printed {
        let file = File()
        let (width, height) = pageSize
        let surface = cairo_pdf_surface_create_for_stream(
            { file, bytes, count in
                guard let file, let bytes else { return CAIRO_STATUS_WRITE_ERROR }
                Unmanaged<File>.fromOpaque(file).takeUnretainedValue().bytes
                    .append(contentsOf: UnsafeBufferPointer(start: bytes, count: Int(count)))
                return CAIRO_STATUS_SUCCESS
            },
            Unmanaged.passUnretained(file).toOpaque(),
            width,
            height
        )
        // The surface may still write while it is destroyed.
        defer { withExtendedLifetime(file) { cairo_surface_destroy(surface) } }
        // Earlier versions cannot map ligatures back to characters, which breaks search.
        cairo_pdf_surface_restrict_to_version(surface, CAIRO_PDF_VERSION_1_5)
        describe(surface)
        guard let cairo = cairo_create(surface) else { throw .failed("cairo has no memory") }
        defer { cairo_destroy(cairo) }
        let setter = Typesetter(for: cairo, fonts, language: language.rawValue, yields: isLong)
        let pages = pages(setter)
        let canvas = Canvas(cairo: cairo)
        for (number, page) in pages.enumerated() {
            canvas.beginPage()
            page.draw(on: canvas)
            drawFooter(setter, canvas, page: number + 1, of: pages.count)
            cairo_show_page(cairo)
            setter.yield()
        }
        cairo_surface_finish(surface)
        for status in [cairo_status(cairo), cairo_surface_status(surface)] where status != CAIRO_STATUS_SUCCESS {
            throw .failed(String(cString: cairo_status_to_string(status)))
        }
        let entries = "/Lang (\(language.rawValue)) /ViewerPreferences << /DisplayDocTitle true >>"
        let bytes = PDFCatalogue.adding(entries, to: file.bytes)
        return Printed(bytes: bytes, pages: pages.count, missing: setter.missing)
    }

    private final class File { var bytes: [UInt8] = [] }

    private func describe(_ surface: OpaquePointer?) {
        let date = LocalTime(milliseconds: madeAt, zone: nil).iso8601
        for (item, value) in [
            (CAIRO_PDF_METADATA_TITLE, UserText.cleaned(title)),
            (CAIRO_PDF_METADATA_AUTHOR, UserText.cleaned(author)),
            (CAIRO_PDF_METADATA_CREATE_DATE, date), (CAIRO_PDF_METADATA_MOD_DATE, date),
        ] {
            cairo_pdf_surface_set_metadata(surface, item, value)
        }
    }

    private func pages(_ setter: Typesetter) -> [Page] {
        let (width, height) = pageSize
        let heights = margin - 8...height - Self.footerHeight - 12
        let frame = Frame(
            x: margin,
            width: width - 2 * margin,
            pageHeight: heights.upperBound - heights.lowerBound
        )
        return parts.flatMap { blocks in Page.divide(blocks.flatMap { $0.strips(setter, frame) }, heights) }
    }

    private func drawFooter(_ setter: Typesetter, _ canvas: Canvas, page: Int, of count: Int) {
        let (width, height) = pageSize
        let y = height - Self.footerHeight
        let contentWidth = width - 2 * margin
        let number = (count > 1 || numbersSinglePage) && hasPageNumbers ? language.page(page, of: count) : ""
        let numberText = setter.set(DocumentText(own: number), .small)
        let text = setter.set(foot, .small, width: contentWidth - numberText.width - 12)
        if !foot.isEmpty { canvas.tagged(.paragraph) { text.draw(on: canvas, margin, y) } }
        if !number.isEmpty {
            canvas.tagged(.paragraph) { numberText.draw(on: canvas, margin + contentWidth - numberText.width, y) }
        }
    }
}

/// A rendering error.
public enum RenderError: Error, Hashable, Sendable {
    /// No fonts are installed. Debian's `fonts-noto-core` covers most scripts.
    case noFonts
    /// The render queue is full.
    case busy
    /// cairo or Pango failed.
    case failed(String)
}
