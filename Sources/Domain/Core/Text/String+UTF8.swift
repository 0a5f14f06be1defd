extension String {
    /// Decodes UTF-8. Returns nil if the bytes are invalid.
    ///
    /// `String(validating:as:)` is generic over the encoding, and its runtime type lookups cost more than decoding a
    /// short string.
    public init?(utf8 bytes: ArraySlice<UInt8>) {
        do throws(UTF8.ValidationError) {
            self.init(copying: try UTF8Span(validating: bytes.span))
        } catch {
            return nil
        }
    }
}
