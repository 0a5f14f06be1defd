package import KVStore
package import PDF
import Synchronization

/// Prepares letterheads for printing. A recently used logo or signature is neither read nor decoded again.
package final class DocumentLetterheads: Sendable {
    /// The number of cached logos and signatures. Each takes up to 256 KiB.
    private static let logoLimit = 32

    private let database: Database
    private let unnamed: String
    private let site: String
    /// The cached images, least recently used first. A version never changes, so no entry becomes stale.
    private let logos = Mutex<[(version: Version, logo: DocumentLogo)]>([])

    private enum Version: Hashable {
        case logo(LogoVersion)
        case signature(UInt64, OrganizationID)
    }

    /// - Parameter unnamed: The name on a letterhead that has none.
    package init(_ database: Database, unnamed: String, site: String) {
        self.database = database
        self.unnamed = unnamed
        self.site = site
    }

    package func printable(
        _ letterhead: Letterhead,
        in language: DocumentLanguage = .english
    ) async throws -> DocumentLetterhead {
        var printable = withoutLogo(letterhead, in: language)
        if let version = letterhead.logo { printable.logo = try await logo(version) }
        return printable
    }

    package func withoutLogo(_ letterhead: Letterhead, in language: DocumentLanguage) -> DocumentLetterhead {
        let lines = letterhead.lines(in: Language(rawValue: language.rawValue) ?? .english)
        var printable = DocumentLetterhead(name: letterhead.heading ?? unnamed, lines: lines, site: site)
        printable.isUnbranded = letterhead.heading == nil
        printable.colour = letterhead.color.map { color in
            Colour([color.red, color.green, color.blue].reduce(0) { $0 << 8 | UInt32($1) })
        }
        return printable
    }

    private func logo(_ version: LogoVersion) async throws -> DocumentLogo? {
        if let known = use(.logo(version), orAdd: nil) { return known }
        return try await database.snapshot().logo(version).flatMap { use(.logo(version), orAdd: DocumentLogo(png: $0)) }
    }

    /// Returns the signature that a receipt was issued with.
    package func signature(of receipt: Receipt) async throws -> DocumentLogo? {
        guard let number = receipt.settings?.signature else { return nil }
        let version = Version.signature(number, receipt.organization)
        if let known = use(version, orAdd: nil) { return known }
        return try await database.snapshot().signature(number, of: receipt.organization)
            .flatMap { use(version, orAdd: DocumentLogo(png: $0)) }
    }

    private func use(_ version: Version, orAdd new: DocumentLogo?) -> DocumentLogo? {
        logos.withLock { logos in
            let known = logos.firstIndex { $0.version == version }.map { logos.remove(at: $0).logo }
            guard let logo = known ?? new else { return nil }
            logos.append((version, logo))
            if logos.count > Self.logoLimit { logos.removeFirst() }
            return logo
        }
    }
}
