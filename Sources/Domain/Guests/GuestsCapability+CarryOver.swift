import DomainCore

extension GuestsCapability: CarryOverProvider {
    package static let droppedTables = ["guest-addresses", "guest-sign-ins", "reserved-guest-ids"]
}
