package import APIRequestHandling
import ChildProcesses
import HTTPTypes

package struct ConvertedPicture: Sendable {
    package let content: [UInt8]
    package let width: Int
    package let height: Int
}

/// Converts uploaded pictures with libvips: upright, in sRGB, scaled down and without metadata.
///
/// The upload itself is never stored or served. The checks run from the cheapest to the costliest: the size, the
/// signature, the dimensions in the header, and only then the pixels.
///
/// libvips runs as a child process with limits, so that no picture can crash a node that holds replicas. It runs as the
/// node's user, so this does not protect against code execution.
package struct PictureConverter: Sendable {
    package static let shared = PictureConverter()

    package static let bytesLimit = 25 << 20
    /// Admits the 50-megapixel mode of phone cameras.
    package static let pixelsLimit = 52_000_000

    private let slots = ProcessSlots(running: 1, waiting: 16)
    private let process = ChildProcess(
        memoryBytes: 1_280 << 20,
        seconds: 20,
        outputBytes: 16 << 20,
        // Vector code is generated at run time, which the systemd unit forbids. Nothing may spill to a temporary file.
        environment: [
            "VIPS_BLOCK_UNTRUSTED": "1", "VIPS_CONCURRENCY": "1", "VIPS_NOVECTOR": "1", "VIPS_DISC_THRESHOLD": "2g",
        ]
    )

    /// Returns the JPEG files of an event's picture.
    ///
    /// - Throws: ``PictureRefusal``, or 503 if the node is busy.
    package func cover(_ upload: ArraySlice<UInt8>) async throws -> NewEventPicture {
        try Self.checkSignature(upload)
        return try await slots.run {
            let isGrey = try await checkedHeader(upload).isGrey
            let jpeg = { (quality: Int) in ".jpg[Q=\(quality),strip,optimize_coding,interlace,background=255]" }
            let large = try await shrink(
                upload,
                isGrey: isGrey,
                to: [(1_600, jpeg(82)), (1_600, jpeg(60)), (1_000, jpeg(50))],
                bytesLimit: EventPicture.Size.large.bytesLimit
            )
            let small = try await shrink(
                large[...],
                isGrey: isGrey,
                to: [(720, jpeg(78)), (480, jpeg(50))],
                bytesLimit: EventPicture.Size.small.bytesLimit
            )
            let (width, height, _) = try await header(large[...])
            return NewEventPicture(
                EventPicture(digest: Self.digest(large), width: width, height: height),
                large: large,
                small: small
            )
        }
    }

    /// Returns a digest that names a file by its content.
    package static func digest(_ file: [UInt8]) -> UInt64 {
        file.withUnsafeBytes { SHA256Digest.of($0) }.prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
    }

    /// Returns a PNG file of at most 400 pixels a side and 256 KiB. Transparency is kept.
    ///
    /// - Throws: ``PictureRefusal``, or 503 if the node is busy.
    package func logo(bytes upload: ArraySlice<UInt8>) async throws -> ConvertedPicture {
        try Self.checkSignature(upload)
        return try await slots.run {
            let isGrey = try await checkedHeader(upload).isGrey
            let content = try await shrink(
                upload,
                isGrey: isGrey,
                to: [(400, ".png[strip]"), (240, ".png[strip]")],
                bytesLimit: 256 << 10
            )
            let (width, height, _) = try await header(content[...])
            return ConvertedPicture(content: content, width: width, height: height)
        }
    }

    /// Accepts only JPEG, PNG and WebP files within the size limit. libvips chooses its decoder by the signature, so
    /// this also keeps the input away from all other decoders.
    @inline(never) static func checkSignature(_ upload: ArraySlice<UInt8>) throws {
        guard upload.count <= bytesLimit else { throw PictureRefusal.tooManyBytes }
        if upload.starts(with: [0xFF, 0xD8, 0xFF]) || upload.starts(with: [0x89] + "PNG\r\n\u{1A}\n".utf8) { return }
        if upload.starts(with: "RIFF".utf8), upload.dropFirst(8).starts(with: "WEBP".utf8) { return }
        throw upload.dropFirst(4).starts(with: "ftyp".utf8) ? PictureRefusal.heif : PictureRefusal.unknownFormat
    }

    private typealias Header = (width: Int, height: Int, isGrey: Bool)

    private func checkedHeader(_ upload: ArraySlice<UInt8>) async throws -> Header {
        let header = try await self.header(upload)
        guard header.width * header.height <= Self.pixelsLimit else { throw PictureRefusal.tooManyPixels }
        return header
    }

    /// Reads a picture's size without decoding its pixels. The output of `vipsheader` is like
    /// `4000x3000 uchar, 3 bands, srgb, jpegload_source`.
    private func header(_ picture: ArraySlice<UInt8>) async throws -> Header {
        let text = String(decoding: try await run(["vipsheader", "stdin"], picture), as: UTF8.self)
        let words = text.split(separator: " ")
        let sides = words.lazy.map { $0.split(separator: "x").compactMap { Int32($0) } }
        guard let found = sides.first(where: { $0.count == 2 }) else { throw PictureRefusal.damaged }
        return (Int(found[0]), Int(found[1]), words.contains("b-w,") || words.contains("grey16,"))
    }

    /// Returns the result of the first attempt that is within the limit.
    private func shrink(
        _ picture: ArraySlice<UInt8>,
        isGrey: Bool,
        to attempts: [(side: Int, format: String)],
        bytesLimit: Int
    ) async throws -> [UInt8] {
        // Phones save Display P3, which looks pale once its profile is stripped. Without the fallback profile, libvips
        // shifts the colours of untagged files; with it, it refuses grey ones.
        let colour = isGrey ? [] : ["--import-profile=srgb", "--export-profile=srgb"]
        for (side, format) in attempts {
            let command = [
                "vips", "thumbnail_source", "[descriptor=0]", format, "\(side)", "--height=\(side)", "--size=down",
                "--option-string=fail_on=truncated",
            ]
            let output = try await run(command + colour, picture)
            if output.count <= bytesLimit { return output }
        }
        throw PictureRefusal.damaged
    }

    private func run(_ command: [String], _ input: ArraySlice<UInt8>) async throws -> [UInt8] {
        let (status, output) = try await process.run(command, input: input)
        if status == 0, !output.isEmpty { return output }
        throw status == ChildProcess.notFound ? PictureRefusal.notInstalled : PictureRefusal.damaged
    }
}

/// The reason why an upload cannot be used as a picture.
package enum PictureRefusal: String, ProblemConvertible {
    case tooManyBytes = "too-large"
    case tooManyPixels = "too-many-pixels"
    case unknownFormat = "unknown-format"
    case heif = "unsupported-format"
    case damaged
    case notInstalled = "not-installed"

    /// The message for a form.
    package var sentence: String {
        switch self {
        case .tooManyBytes: "The picture is larger than \(PictureConverter.bytesLimit >> 20) MB."
        case .tooManyPixels: "The picture has more than \(PictureConverter.pixelsLimit / 1_000_000) megapixels."
        case .unknownFormat: "The picture must be a JPEG, PNG or WebP file."
        case .heif: "HEIC and AVIF files cannot be read. Please export the picture as JPEG."
        case .damaged: "The picture cannot be read. The file may be damaged or incomplete."
        case .notInstalled: "This site cannot read pictures: its operator has not installed libvips-tools."
        }
    }

    package var problem: Problem {
        var problem = Problem.invalid([Problem.ValidationError(place: .pointer(""), code: rawValue, detail: sentence)])
        problem.detail = sentence
        return problem
    }
}
