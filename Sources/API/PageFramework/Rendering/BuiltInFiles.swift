import APIRequestHandling
import FoundationEssentials

/// The pages' templates, translations and assets. The `EmbedPageFiles` plugin embeds them in the executable.
///
/// If `GALA_PAGE_FILES` names the folder `Sources/API`, a debug build reads them from there on every use instead, so
/// edits show on the next page load.
package enum BuiltInFiles {
    /// The contents of all files, keyed by name, such as `Assets/style.css`. Names are unique across all targets.
    static let all = Dictionary(uniqueKeysWithValues: embedded.map { (name(of: $0.path), $0.text) })

    private static let embedded =
        EmbeddedFiles.all + Assembly.parts(as: (any PageFeature.Type).self).flatMap { $0.files }

    /// The last two components of a path. The capability's folder is not part of a file's name.
    private static func name(of path: String) -> String { path.split(separator: "/").suffix(2).joined(separator: "/") }

    #if DEBUG
    private static let folder = ProcessInfo.processInfo.environment["GALA_PAGE_FILES"]
    /// Whether files are reread on every use.
    static let mayChange = folder != nil
    #else
    static let mayChange = false
    #endif

    /// The contents of all files, reread if they may change.
    static var current: [String: String] { all.keys.reduce(into: [:]) { $0[$1] = text($1) } }

    /// Returns a file's contents, or nil if it does not exist.
    package static func text(_ name: String) -> String? {
        #if DEBUG
        if let folder, let file = embedded.first(where: { Self.name(of: $0.path) == name }) {
            return try? String(contentsOfFile: "\(folder)/\(file.path)", encoding: .utf8)
        }
        #endif
        return all[name]
    }
}
