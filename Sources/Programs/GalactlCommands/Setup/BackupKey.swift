import BackupFormat
import Crypto
import GalaText

/// The key that encrypts this machine's backups. Only a backup with a key includes the settings and secrets.
///
/// The key is on the machine that the backup must replace, so the set-up records whether the operator has a copy.
enum BackupKey {
    static let file = BackupStep.folder + "/key"

    /// Creates the key, and returns its file. An existing key stays, because earlier backups may need it.
    static func provide(_ installation: Installation) throws -> String {
        if !installation.exists(file) { try create(installation) }
        return file
    }

    /// Gives all destinations a new key, so that each continuous backup begins a new history when it starts again.
    static func replace(_ installation: Installation, say: (String) -> Void) throws {
        let destinations = try BackupServices.all(installation).filter { $0.destination != nil || $0.isEnabled }
        guard !destinations.isEmpty || installation.exists(file) else { return }
        if let old = try installation.text(file) {
            let copy = SettingsUpdate.pathOfReplacedKey(file)
            try installation.write(old, to: copy)
            say("The previous key of the backups is kept as \(copy).")
        }
        try installation.createFolder(BackupStep.folder)
        try create(installation)
        for var services in destinations {
            services.settings.set(BackupServices.keyVariable, file)
            try services.save()
        }
        say("ok The backups have a new key, in \(file).")
    }

    private static func create(_ installation: Installation) throws {
        try installation.changeState { $0.isBackupKeyCopied = false }
        try installation.write(SymmetricKey(size: .bits256).withUnsafeBytes { $0.hexadecimal } + "\n", to: file)
    }

    /// Asks until the operator has once confirmed a copy. A script goes on with a warning, which `doctor` repeats.
    ///
    /// - Parameter isCopied: Whether a flag has given the confirmation.
    static func confirmCopy(of key: String, isCopied: Bool, _ dialogue: Dialogue, _ installation: Installation) throws {
        guard try installation.state().isBackupKeyCopied != true else { return }
        dialogue.say("Nobody can read the backups without the key in \(key).")
        dialogue.say("Copy that file to a place that outlives this machine, such as a password manager.")
        guard try isCopied || dialogue.confirm("Is a copy of the key kept off this machine?") else {
            return dialogue.say("Warning: " + missingCopyWarning(for: key))
        }
        try installation.changeState { $0.isBackupKeyCopied = true }
    }

    static func missingCopyWarning(for key: String) -> String {
        "If this machine is lost, the backups are useless without a copy of \(key). "
            + "Keep one elsewhere, and then run: sudo galactl setup --backup-key-copied"
    }

    static func missingKeyWarning(for destination: String) -> String {
        "The backup in \(destination) is not encrypted, so a restore would lack the settings and secrets. "
            + "Run: sudo galactl setup --encrypt-backups"
    }
}
