internal import CPrefetch

// A read that misses the processor's caches takes as long as hundreds of instructions, but many such reads can be under way at
// once. So code that knows several places in advance prefetches all of them before it reads the first. A prefetch changes no
// result.

extension UnsafeRawBufferPointer {
    private static var cacheLineBytes: Int { 64 }

    /// Starts to load some of the bytes into the processor's cache. What lies past the end is left out.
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
    /// Starts to load an element into the processor's cache, without reading the array's length. Any index is harmless.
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
