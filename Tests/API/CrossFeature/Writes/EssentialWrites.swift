import ModelStore

@testable import KVStore

/// The operations that must work at the disk level `reserve`. The write scripts send them on a full disk.
enum EssentialWrites {
    /// The ends of the paths whose `DELETE` changes a booking or a setting, and neither frees space nor ends access.
    private static let otherDeletions = [
        "/bounce", "/exclusions/$gift", "/tables/1", "/attached-gifts/$gift", "/pledges/$pledge",
        "/recurring-gifts/$series", "/following", "/config/dispatch.debtLimit", "/check-in", "/waitlist/$entry",
        "/reservations/$sale", "/reservations/$sale/gift", "/jobs/$job", "/recurring-gifts/$gift",
    ]
    private static let otherWrites = [
        "/block", "/hide", "/unapprove", "/roles", "/secret", "/users/me/password", "/password-resets/complete",
        "/renewals",
    ]

    static func include(_ step: WriteStep) -> Bool {
        if step.verb == "DELETE" { return !otherDeletions.contains(where: step.target.hasSuffix) }
        return step.target.hasPrefix("/backup/") || otherWrites.contains(where: step.target.hasSuffix)
    }
}

extension ModelBackend {
    func fillDiskToReserve() { fillDisk { DraftParts($0).fitsReserve } }

    func freeDisk() { fillDisk { _ in true } }
}
