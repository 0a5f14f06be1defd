import DomainCore

/// No guest user is carried from a rehearsal into the live cluster.
extension GuestsCapability: CarryOverProvider {
    package static let droppedTables = ["guest-addresses", "guest-sign-ins", "reserved-guest-ids"]
}
