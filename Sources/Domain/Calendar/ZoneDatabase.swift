import DomainCore
import Synchronization  // impure: a lock for the value that a server sets before it serves

/// Time zone rules from the files of a tzdata release, which replace the built-in rules if they are newer.
///
/// The built-in rules are Foundation's, which are only as recent as the toolchain. Reading the system's files lets a
/// node follow a change of a zone's rules without a new build.
package struct ZoneDatabase: Sendable {
    /// The release, such as `2026a`.
    package let version: String
    /// The names whose files are malformed, in order. They keep their built-in rules.
    package private(set) var malformed: [String] = []
    private(set) var zones: [String: ZoneFile] = [:]

    private static let installed = Mutex<ZoneDatabase?>(nil)

    /// Nil while the built-in rules apply, as in every simulation.
    package static var current: ZoneDatabase? { installed.withLock { $0 } }

    package static var builtInVersion: String { ZoneDatabaseEntry.builtInVersion }

    /// Fails without `tzdata.zi`, which names the release.
    ///
    /// - Parameter read: Returns a file by its path in the database's folder.
    package init?(read: (String) -> [UInt8]?) {
        let lines = read("tzdata.zi")?.split(separator: 10) ?? []
        let words = { (line: ArraySlice<UInt8>) in line.split(separator: 32).map { String(decoding: $0, as: UTF8.self) }
        }
        guard let first = lines.first.map(words), first.count == 3, first.starts(with: ["#", "version"]),
            Int(first[2].prefix(4)) != nil
        else { return nil }
        version = first[2]
        // Debian 13 has the files of aliases such as Canada/Pacific in a separate package.
        var targets: [String: String] = [:]
        for link in lines.filter({ $0.first == UInt8(ascii: "L") }).map(words) where link.count == 3 {
            targets[link[2]] = link[1]
        }
        for name in TimeZoneNames.all.sorted() {
            guard let file = read(name) ?? targets[name].flatMap(read) else { continue }
            zones[name] = ZoneFile(file)
            if zones[name] == nil { malformed.append(name) }
        }
    }

    /// Makes the whole process use these rules, if they are newer than the built-in ones.
    package func installIfNewer() {
        if version > Self.builtInVersion { Self.installed.withLock { $0 = self } }
    }
}
