import DomainAccounts
import DomainCore
import KVStore

/// A recovery of an account ends its phone number and its devices, which an intruder may have entered. They are checked
/// when a notification is written, and again when it is sent.
extension RecordView {
    /// An ended number gets only codes, until the user confirms or replaces it.
    func hasPhoneEnded(in preferences: NoticePreferences?, of user: UserID) async throws -> Bool {
        guard let preferences, preferences.phone != nil else { return false }
        return try await hasEnded(.phoneNumber, of: user, grantedAt: preferences.phoneGrantedAt)
    }

    /// An ended device gets nothing, until its token is registered again.
    func hasEnded(_ device: Device, of user: UserID) async throws -> Bool {
        try await hasEnded(.pushDevice, of: user, grantedAt: device.registeredAt)
    }
}
