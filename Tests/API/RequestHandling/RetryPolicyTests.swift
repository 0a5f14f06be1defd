import Domain
import KVStore
import TestAssertions
import Testing

@testable import API
@testable import APIPageFramework

@Suite struct RetryPolicyTests {
    /// Returns the error of a request whose attempts end with `ends` in order. Nil is a success, and the last element
    /// repeats.
    private func outcome(
        _ ends: [(any Error)?],
        timeout: Duration = .seconds(60),
        settledBy isCertain: (DomainError) -> Bool = { _ in false }
    ) async -> (any Error)? {
        var place = 0
        do {
            try await RetryPolicy(timeout: timeout, retryDelay: .milliseconds(1)).run(
                {
                    let end = ends[min(place, ends.count - 1)]
                    place += 1
                    if let end { throw end }
                },
                settledBy: isCertain
            )
            return nil
        } catch { return error }
    }

    @Test(arguments: [TransactionError.stopping, .diskFull, .snapshotTooOld])
    func anUnknownOutcomeSurvivesLaterRejections(last: TransactionError) async {
        let unknown = TransactionError.unknown
        let noLeader = TransactionError.noLeader
        await expectEqual(outcome([unknown, last]) as? TransactionError, unknown)
        await expectEqual(outcome([unknown, noLeader, last]) as? TransactionError, unknown)
        await expectEqual(outcome([noLeader, last]) as? TransactionError, last)
    }

    @Test func aTimeoutDistinguishesUnknownFromRejected() async {
        let unknown = TransactionError.unknown
        let noLeader = TransactionError.noLeader
        let short = Duration.milliseconds(20)
        await expectEqual(outcome([unknown, noLeader], timeout: short) as? TransactionError, unknown)
        await expectEqual(outcome([noLeader], timeout: short) as? TransactionError, noLeader)
    }

    @Test func aRetryMayResolveAnUnknownOutcome() async {
        let unknown = TransactionError.unknown
        let refusal = DomainError(.conflict, "already-paid", "It is paid already.")
        await expectNil(outcome([unknown, nil]))
        await expectEqual(outcome([unknown, refusal], settledBy: \.isAboutState) as? DomainError, refusal)
        await expectEqual(outcome([unknown, refusal]) as? TransactionError, unknown)
        // An authorization error implies nothing about earlier attempts.
        let forbidden = DomainError.forbidden
        await expectEqual(outcome([unknown, forbidden], settledBy: \.isAboutState) as? TransactionError, unknown)
        await expectEqual(outcome([forbidden], settledBy: \.isAboutState) as? DomainError, forbidden)
    }
}
