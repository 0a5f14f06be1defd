import Foundation
import Testing

/// Finds code that reads a user's name, address or position without `NamedUser.disclose`.
///
/// `User.profile` is public, so the compiler cannot. The search is textual: it catches oversights, not evasion.
@Suite struct DisclosureCoverageTests {
    /// The files and folders that read them for somebody other than an organization, by reason.
    private static let exemptions: [String: [String]] = [
        "stores them": ["Domain/Accounts/", "Domain/Guests/GuestRule", "Domain/Guests/UnusedGuestCheck"],
        "shows users their own data": [
            "API/Pages/Accounts/", "API/Routes/Accounts/", "API/Pages/Kit/Sessions+Browsers",
            "API/Pages/Donations/DonorPages", "API/Pages/Guests/GuestConfirmationPages", "API/Pages/PersonalData/",
            "Domain/Analytics/AnalyticsCapability", "Domain/Charities/YearlyStatement.swift",
            "Domain/Documents/DocumentContents", "Domain/Donations/IssuedReceipt",
            "Domain/Payments/Cards/Payments+Checkout", "Domain/Positions/PositionsCapability+PersonalData",
        ],
        "addresses mail to the user": [
            "Domain/Notifications/", "Domain/Donors/Messages/OrganizerMessageJob", "Domain/Reports/Files/Reports+Mail",
            "Domain/Meetings/Invitations/CalendarEntry+Reading",
        ],
        "finds a user's own records by their address": [
            "Domain/PersonalData/", "Domain/Meetings/AttendeeIdentity", "Domain/Meetings/Meetings+Listing",
        ],
        "serves the platform's admins and agents": [
            "API/Pages/Console/", "API/Pages/Moderation/", "API/Pages/Support/", "Domain/Support/",
            "Domain/Payments/Guests/GuestLiabilities",
        ],
        "stores an attendee's name, which `Snapshot.disclosed` withholds": ["Domain/Meetings/Meetings+Attendees"],
        "reads within `disclose`, and needs the account's version": ["Domain/Donors/Records/DonorReader.swift"],
        "counts donors by age group": ["Domain/Analytics/AgeCensus"],
        "makes offers": [
            "Domain/Dispatch/Matching/CandidateFinder", "Domain/Dispatch/Matching/Matcher",
        ],
    ]

    /// Each pattern is tried on the lines that contain its word.
    private static let reads: [(word: String, pattern: String)] = [
        // An organization's profile is public.
        (".profile", #"(?<!identity|identity\?|issuer|issuer\?|Self|[ (])\.profile\b(?!\(|\.timeZone|\.address\b)"#),
        (".profile", #"^\s*\.profile\b"#),
        (".address", #"\b(user|account)(\([^()]*\))?\??\.address\b"#),
        ("confirmedAddress", #"confirmedAddress(es)?\(of"#),
        ("displayName", #"displayNames?\(of: \[?(\.personal|OrganizationID)"#),
        ("SupportNames(", #"SupportNames\("#),
        ("snapshot.reader(", #"snapshot\.reader\((?!.*\)\.language)"#),
        ("ositions", #"(positions|Positions\.self\])\.(position\(of: |nearest\(|observe\()"#),
    ]

    /// Returns the Swift files below a folder that read such data, as relative paths.
    private static func readers(in root: URL) throws -> [String] {
        let files = try FileManager.default.subpathsOfDirectory(atPath: root.path).filter { $0.hasSuffix(".swift") }
        let expressions = try reads.map { ($0.word, try NSRegularExpression(pattern: $0.pattern)) }
        return try files.sorted().filter { file in
            let text = try String(contentsOf: root.appending(path: file), encoding: .utf8)
            return expressions.contains { word, expression in
                guard text.containsBytes(of: word) else { return false }
                return text.components(separatedBy: "\n").contains { line in
                    line.containsBytes(of: word) && !line.drop(while: \.isWhitespace).hasPrefix("//")
                        && expression.firstMatch(in: line, range: NSRange(line.startIndex..., in: line)) != nil
                }
            }
        }
    }

    private static func isViolation(_ file: String) -> Bool {
        !exemptions.values.joined().contains(where: file.hasPrefix)
    }

    @Test func onlyExemptFilesReadANameAnAddressOrAPosition() throws {
        let root = (0..<5).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        let readers = try Self.readers(in: root.appending(path: "Sources"))
        let violations = readers.filter(Self.isViolation)
        #expect(violations == [], "use disclose(_:); see docs/internals/people.md")
        let unused = Self.exemptions.values.joined().filter { prefix in !readers.contains { $0.hasPrefix(prefix) } }
        #expect(unused == [])
    }

    @Test(arguments: [
        ("try await snapshot.user(winner)?.profile.name", true),
        ("try await snapshot.users(winners).map { $0?.profile.email }", true),
        (#"accounts.map(\.profile)"#, true),
        ("try await snapshot.user(winner)?.address.text", true),
        ("try await snapshot.displayName(of: .personal(winner))", true),
        ("try await snapshot.reader(winner).name", true),
        ("positions.position(of: winner)", true),
        ("try await snapshot.disclose(entry.namedUser).name", false),
        ("entry.namedUser.disclose(positions.position(of:))", false),
    ])
    func aScratchCapabilityThatReadsDirectlyIsFound(code: String, isFound: Bool) throws {
        let root = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString)
        let folder = root.appending(path: "Domain/Raffles")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: root) }
        try Data("let shown = \(code)\n".utf8).write(to: folder.appending(path: "Raffles.swift"))
        #expect(
            try Self.readers(in: root).filter(Self.isViolation) == (isFound ? ["Domain/Raffles/Raffles.swift"] : [])
        )
    }
}
