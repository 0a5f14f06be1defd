import Domain
import TestAssertions
import Testing

@Test func onlyCanonicalIDsAreParsed() {
    for number in [1, 10, 7_209_164_718_215_168, UInt64(Int64.max)] {
        expectEqual(UserID(String(number)), UserID(number))
    }
    for text in [
        "", "0", "01", "+1", "-1", " 1", "1 ", "1.0", "1e3", "a", "\u{0663}", "9223372036854775808",
        "18446744073709551617",
    ] {
        expectNil(UserID(text), "\(text)")
    }
}
