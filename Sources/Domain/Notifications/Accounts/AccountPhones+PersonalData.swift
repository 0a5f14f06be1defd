import DomainCore
import KVStore

extension AccountPhones {
    /// The export omits the pending code, or it would confirm a stranger's number.
    static let personalData: [PersonalDataPart] = [
        .export("phoneConfirmation", at: NotificationKeys.preferences(of:)) { (chosen: NoticePreferences) in
            ["confirmed": .flag(chosen.isPhoneConfirmed), "optedOut": .flag(chosen.hasStoppedTexts)]
        },
        .begin { user, _ in
            { txn in
                release(try await preferences(of: user, txn), of: user, txn)
                // A confirmed number must not outlive its index entry, even until the next step.
                txn.delete(NotificationKeys.preferences(of: user))
            }
        },
    ]
}
