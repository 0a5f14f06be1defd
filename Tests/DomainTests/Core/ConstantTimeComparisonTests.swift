import DomainCore
import TestAssertions
import Testing

@Test func everyChangeOfOneByteMakesSecretsUnequal() {
    let secret = (0..<32).map { UInt8($0 * 8 + 3) }
    expect(secret.equalsInConstantTime(secret))
    expect(!secret.equalsInConstantTime(secret.dropLast()))
    expect(!secret.equalsInConstantTime(secret + [0]))
    for index in secret.indices {
        for change in 1...UInt8.max {
            var other = secret
            other[index] ^= change
            if secret.equalsInConstantTime(other) { Issue.record("byte \(index) differs by \(change)") }
        }
    }
}
