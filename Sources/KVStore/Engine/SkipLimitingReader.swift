/// An engine that keeps deleted rows until it compacts them. A single move of an iterator may skip millions, which the
/// store loop cannot wait for.
package protocol SkipLimitingReader: EngineReader {
    /// Returns an iterator whose moves throw `tooManySkipped` rather than skip more than about `maxSkipped` deleted or
    /// replaced rows. It must not be used after that.
    func iterator(over range: KeyRange, maxSkipped: Int) throws(EngineError) -> any EngineIterator
}

extension EngineReader {
    /// See ``SkipLimitingReader``. Other readers return an ordinary iterator.
    package func limitedIterator(over range: KeyRange, maxSkipped: Int) throws(EngineError) -> any EngineIterator {
        guard let limiting = self as? any SkipLimitingReader else { return try iterator(over: range) }
        return try limiting.iterator(over: range, maxSkipped: maxSkipped)
    }
}

extension EngineError {
    static let tooManySkipped = EngineError.refused("an iterator has skipped too many deleted rows")
}
