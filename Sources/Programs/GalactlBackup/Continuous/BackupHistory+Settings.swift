package import Crypto

/// A version of the settings holds from its timestamp until the next version. The single file from below level 5 is
/// the version at zero.
extension BackupHistory {
    private static let suffix = ".enc"

    var settingsFolder: any BackupStorage { storage.folder("settings") }

    private static func settingsName(_ version: UInt64) -> String { version.padded(to: 20) + suffix }

    /// Ascending.
    package func settingsVersions() throws(Failure) -> [UInt64] {
        let versions = try settingsFolder.names().compactMap { name in
            UInt64(name.dropLast(Self.suffix.count)).flatMap { Self.settingsName($0) == name ? $0 : nil }
        }
        return try storage.has(SettingsArchive.name) ? [0] + versions : versions
    }

    package func settings(version: UInt64, key: SymmetricKey) throws(Failure) -> SettingsArchive {
        if version == 0 { return try SettingsArchive(from: storage, key: key) }
        let name = Self.settingsName(version)
        return try SettingsArchive(name, label: label(name), in: settingsFolder, key: key)
    }

    func write(_ settings: SettingsArchive, version: UInt64, key: SymmetricKey) throws {
        let name = Self.settingsName(version)
        try settings.write(to: name, label: label(name), in: settingsFolder, key: key)
    }

    /// Removes the versions that were replaced by a timestamp.
    func removeSettings(replacedBy timestamp: UInt64) throws {
        let versions = try settingsVersions().filter { $0 <= timestamp }
        for version in versions.dropLast() where version > 0 { try settingsFolder.remove(Self.settingsName(version)) }
    }
}
