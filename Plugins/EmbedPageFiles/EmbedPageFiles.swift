import Foundation
import PackagePlugin

/// Embeds every file in a `Templates`, `Assets` or `Translations` folder of the target as a Swift string literal.
///
/// The generator is a shell script because an executable target would be built twice, once for the host.
@main struct EmbedPageFiles: BuildToolPlugin {
    func createBuildCommands(context: PluginContext, target: any Target) throws -> [Command] {
        let root = target.directoryURL
        let paths = try FileManager.default.subpathsOfDirectory(atPath: root.path).filter(Self.isPageFile).sorted()
        let script = context.package.directoryURL.appending(path: "Plugins/EmbedPageFiles/embed.sh")
        let output = context.pluginWorkDirectoryURL.appending(path: "EmbeddedFiles.swift")
        return [
            .buildCommand(
                displayName: "Embedding templates and assets",
                executable: URL(filePath: "/bin/sh"),
                arguments: [script.path, output.path, root.path] + paths,
                inputFiles: [script] + paths.map { root.appending(path: $0) },
                outputFiles: [output]
            )
        ]
    }

    /// Skips the hidden files and backups that editors leave behind.
    private static func isPageFile(_ path: String) -> Bool {
        let parts = path.split(separator: "/")
        guard let name = parts.last, let folder = parts.dropLast().last else { return false }
        return ["Templates", "Assets", "Translations"].contains(folder) && !name.hasPrefix(".") && !name.hasSuffix("~")
    }
}
