extension Money {
    /// The amount in major units with all decimal places, such as `12.50`.
    package var decimal: String {
        var unit: UInt64 = 1
        for _ in 0..<currency.exponent { unit *= 10 }
        return ByteWriter.text { bytes in
            if amount < 0 { bytes.append("-") }
            bytes.append(decimal: amount.magnitude / unit)
            if unit > 1 { bytes.append(".") }
            while unit > 1 {
                unit /= 10
                bytes.append(UInt8(ascii: "0") + UInt8(amount.magnitude / unit % 10))
            }
        }
    }
}
