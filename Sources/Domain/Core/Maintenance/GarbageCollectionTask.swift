/// Repeats the passes of a collector of expired records, with a pause between them.
package struct GarbageCollectionTask<Cursor: Sendable>: MaintenanceTask {
    /// Gets nil at the start of a pass, and returns nil as `next` at its end.
    package typealias Step = @Sendable (Cursor?) async throws -> (removed: Int, next: Cursor?)

    /// The number of rounds between two passes, which is about ten minutes.
    private static var pauseRounds: Int { 120 }
    /// The number of records that a step must remove for the next one to follow at once.
    private static var productiveRemovals: Int { 100 }

    private let step: Step
    private var cursor: Cursor?
    private var roundsUntilPass = 1

    package init(_ step: @escaping Step) { self.step = step }

    /// Goes on while the steps find much to remove, so that the pace follows the rate at which records expire.
    package mutating func run(in round: inout MaintenanceRound) async throws {
        guard roundsUntilPass == 0 else {
            roundsUntilPass -= 1
            return
        }
        var removed: Int
        repeat {
            (removed, cursor) = try await step(cursor)
            round.counts.recordsRemoved += removed
            if cursor == nil {
                roundsUntilPass = Self.pauseRounds
                return
            }
            if removed < Self.productiveRemovals { return }
        } while try await round.allowsStep()
    }
}
