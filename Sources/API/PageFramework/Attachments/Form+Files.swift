import APIRequestHandling
package import APISiteServices
import HTTPTypes
import Hummingbird

/// Files in forms. A page route that is ``PageRoute/acceptingFiles(_:)`` renders `{{>file-input}}` in a form with
/// `enctype="multipart/form-data"`.
///
/// Files are stored before the page's handler runs, and each becomes a ticked checkbox `file-ID` whose value is its name.
/// A browser cannot refill a file input, so this is how files survive a validation error in another field.
extension Form {
    private static let prefix = "file-"

    /// The files that are ticked or were just uploaded, oldest first.
    package var attachmentIDs: [AttachmentID] { tickedFiles.map(\.id) }

    var tickedFiles: [TickedFile] {
        names(like: Self.prefix + "*").compactMap { name in
            AttachmentID(String(name.dropFirst(Self.prefix.count))).map { TickedFile(id: $0, name: text(name) ?? "") }
        }
        .sorted { $0.id < $1.id }
    }

    /// Lists an entity's present files. Call it in the fill function of ``editing(_:)``.
    package mutating func keep(_ files: [AttachedFile]) {
        for file in files { put(file.name, for: Self.prefix + file.id.description) }
    }

    static func fileLimits(_ bytes: Int) -> String {
        tr("Up to \(FileLink.size(bytes)) each, and \(FileLink.size(3 * bytes)) at a time.")
    }

    struct TickedFile: Sendable {
        let id: AttachmentID
        let name: String
    }
}

extension PageRoute {
    /// Returns the route with a form that may contain files.
    package func acceptingFiles(_ attachments: Attachments) -> PageRoute {
        var route = self
        route.attachments = attachments
        return route
    }

    /// Returns the route with a form whose files are passed to the handler in ``PageCall/uploads``, and not stored.
    ///
    /// - Parameter bytesLimit: The limit that the handler enforces. Twice as much is read, so that a file that is
    ///   somewhat too large gets an error next to its field, and the typed text is kept.
    package func acceptingUpload(bytesLimit: Int) -> PageRoute {
        var route = self
        route.uploadBytesLimit = 2 * bytesLimit + MultipartForm.textBytesLimit
        return route
    }

    var multipartBytesLimit: Int? { attachments?.formBytesLimit ?? uploadBytesLimit }
}

extension Attachments {
    /// The limit of a form's body. It exceeds that of one file, so that a file that is somewhat too large gets an error
    /// next to its field, and the typed text is kept.
    var formBytesLimit: Int { 3 * bytesLimit + MultipartForm.textBytesLimit }
}

extension PageDispatcher {
    /// Reads a form that may contain files. Keep `body` for as long as the files are in use.
    func readFiles(
        _ route: PageRoute,
        _ request: Request
    ) async throws -> (form: MultipartForm, body: RequestBodies.Large)? {
        guard let limit = route.multipartBytesLimit, request.mediaType == "multipart/form-data" else { return nil }
        let body = try await bodies.readLarge(request, limitBytes: limit)
        return (try MultipartForm(body.bytes, contentType: request.headers[.contentType] ?? ""), body)
    }
}

extension PageCall {
    /// Stores a form's files and ticks them in ``form``. A repeated submission yields the same ids.
    ///
    /// - Throws: A ``FormRejection`` if any file is refused. The others are stored and ticked nevertheless.
    mutating func store(_ files: [FileUpload], in attachments: Attachments) async throws {
        let user = try user()
        let limit = attachments.bytesLimit
        let tooMany = tr("At most \(AttachmentLimits.perOwner) files can be attached.")
        guard files.count + form.attachmentIDs.count <= AttachmentLimits.perOwner else {
            form.refuse("files", tr("Files"), tooMany)
            throw FormRejection(form: form)
        }
        for file in files {
            guard file.content.count <= limit else {
                form.refuse("files", tr("Files"), tr("“\(file.name)” is larger than \(FileLink.size(limit))."))
                continue
            }
            let digest = file.fingerprint
            let name = "\(form.attempt).\(Base64.encodeForAddresses(Array(digest.prefix(12))))"
            let key = RequestKey(
                caller: user,
                route: Endpoint.uploadFile.idempotencyScope,
                key: name,
                fingerprint: digest
            )
            do {
                let response = try await runIdempotent {
                    try await attachments.upload(file, by: user, once: key, answer: AttachmentSchemas.created)
                }
                form.put(file.name, for: "file-\(try response.made(AttachmentID.self))")
            } catch let error as DomainError {
                form.refuse("files", tr("Files"), error.detail)
                form = form.renewed()
                break
            }
        }
        try form.finish()
    }
}
