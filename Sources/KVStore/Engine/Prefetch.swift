import CPrefetch

// A CPU cache miss costs hundreds of instructions, but many misses can be in flight at once. Code that knows several
// addresses in advance therefore prefetches all of them before reading the first. Prefetching never affects results.

extension UnsafeRawBufferPointer {
    private static var cacheLineBytes: Int { 64 }

    /// Prefetches a range of bytes into the CPU cache, clamped to the end of the buffer.
    func prefetch(_ part: Range<Int>) {
        guard let baseAddress else { return }
        let end = Swift.min(part.upperBound, count)
        var offset = part.lowerBound
        guard offset < end else { return }
        while offset < end {
            gala_prefetch(baseAddress + offset)
            offset += Self.cacheLineBytes
        }
        gala_prefetch(baseAddress + (end - 1))
    }
}

extension Array {
    /// Prefetches an element into the CPU cache without a bounds check. Any index is safe.
    func prefetch(at index: Int) {
        withUnsafeBufferPointer { elements in
            let first = Int(bitPattern: elements.baseAddress) &+ index &* MemoryLayout<Element>.stride
            gala_prefetch(UnsafeRawPointer(bitPattern: first))
            if MemoryLayout<Element>.size > MemoryLayout<UInt64>.size {
                gala_prefetch(UnsafeRawPointer(bitPattern: first &+ MemoryLayout<Element>.size &- 1))
            }
        }
    }
}
