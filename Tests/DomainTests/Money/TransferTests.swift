import Domain
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainLedger

/// Old and new releases must read each other's transfers.
@Test func theBytesOfATransferNeverChange() throws {
    let transfer = Transfer(
        id: TransferID(1),
        from: .wallet(UserID(2)),
        to: .cause(EventID(3)),
        Money(5, try require(Currency("USD"))),
        .donation,
        reference: 300,
        isAnonymous: true,
        causeHome: Home(4)
    )
    let debit: [UInt8] = [1, 0, 0, 0, 0, 0, 0, 0, 2]
    let credit: [UInt8] = [2, 0, 0, 0, 0, 0, 0, 0, 3]
    let money: [UInt8] = [0, 0, 0, 0, 0, 0, 0, 5, 0x55, 0x53, 0x44]
    let ends: [UInt8] = [10, 2, 12, 2, 14, 0xAC, 0x02, 16, 1, 24, 4]
    expectEqual(transfer.encoded, [1, 2, 1, 5, 9] + debit + [7, 9] + credit + [9, 11] + money + ends)
    try expectEqual(Transfer(encoded: transfer.encoded), transfer)
}
