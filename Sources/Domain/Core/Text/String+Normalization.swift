@_spi(_Unicode) import Swift

/// Unicode normalization (UAX #15).
///
/// The standard library implements it for string comparison but has no stable API for it, so only this file uses it.
/// Stored keys and password hashes depend on the output, which `NormalizationTests` pins.
extension String {
    /// Normalization Form C: `ü` is one scalar, however it was typed.
    package var composed: String { String(UnicodeScalarView(_nfc)) }

    /// Normalization Form D: base letters and combining marks are separate scalars.
    package var decomposed: String { String(UnicodeScalarView(_nfd)) }
}
