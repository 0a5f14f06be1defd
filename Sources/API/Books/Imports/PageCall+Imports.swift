import APIPageFramework
import APIRequestHandling
import APISiteServices
import APISpreadsheets
import KVStore

extension PageRoute {
    /// Accepts a file of up to 100 MiB, because `acceptingUpload` reads twice its limit. The file is held in memory.
    /// The API takes larger files, as a stream.
    var acceptingImport: PageRoute { self.acceptingUpload(bytesLimit: 50 << 20) }
}

/// What the pages for lists of gifts and for bank statements share.
extension PageCall {
    /// Returns the import in the path.
    func giftImport(_ imports: GiftImports) async throws -> Stored<GiftImport> {
        let found = try await imports.giftImport(id("import"), for: user())
        guard found.record.organization == (try id("organization")) else { throw DomainError.notFound }
        return found
    }

    /// Stores the form's file for the form's cause. It books nothing.
    func uploadImport(_ visit: DonorsVisit, reconciles: Bool, _ imports: GiftImports) async throws -> GiftImportID {
        let event = try read { form in
            if uploads.isEmpty { form.refuse("file", "File", "Please choose a file.") }
            return visit.cause(&form)
        }
        let key = try formKey(for: .uploadImport.with(visit.organization))
        let response = try await runIdempotent {
            var rest = uploads.first?.content ?? []
            var source = ImportSource(sheet: form.text("sheet"))
            return try await imports.upload(
                to: event?.id,
                of: visit.organization,
                by: visit.user,
                once: RequestKey(
                    caller: key.caller,
                    route: key.route,
                    key: "\(key.key).\(rest.count)",
                    fingerprint: []
                ),
                reconciles: reconciles,
                reading: {
                    try await source.next {
                        defer { rest = rest.dropFirst(64 << 10) }
                        return rest.isEmpty ? nil : Array(rest.prefix(64 << 10))
                    }
                },
                answer: GiftImportSchemas.created
            )
        }
        return try response.made(GiftImportID.self)
    }

    /// The current page of a list, to append to a query. Empty for the first page.
    var cursorParameter: String { query["cursor"].map { "&cursor=" + URLText.encoded($0) } ?? "" }
}
