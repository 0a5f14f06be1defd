package import DomainCore
import KVStore

extension Event {
    /// Adds the events that were stored below level 3 to the indexes by organization and by word, and to the lists of
    /// open events. A scan that lists an organization's events must name this migration as a prerequisite.
    package static let indexBackfill = Backfill(
        "event-indexes",
        since: 3,
        stateKey: DomainKey(.eventIndexProgress, in: EventKeys.listBucket)
    )
}
