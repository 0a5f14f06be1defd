/// A currency from ISO 4217 list one, excluding metals, testing codes and units of account.
public struct Currency: Hashable, Comparable, Sendable, LosslessStringConvertible {
    /// The three-letter code packed big-endian into an integer, which is cheaper to copy and compare than a string.
    private let letters: UInt32

    /// Looks up a currency by its exact ISO code. Returns nil if the code is unknown.
    ///
    /// Compares bytes, because Swift strings compare by Unicode equivalence: U+212A KELVIN SIGN would equal `K`.
    public init?(_ code: String) { self.init(code.utf8) }

    /// Looks up a currency by the bytes of its code.
    package init?(_ code: some Collection<UInt8>) {
        guard code.count == 3 else { return nil }
        let letters = code.reduce(UInt32(0)) { $0 << 8 | UInt32($1) }
        guard Self.exponents[letters] != nil else { return nil }
        self.letters = letters
    }

    /// The three-letter uppercase code.
    public var code: String {
        String(unsafeUninitializedCapacity: 3) { buffer in
            for index in 0..<3 { buffer[index] = UInt8(truncatingIfNeeded: letters >> UInt32(16 - 8 * index)) }
            return 3
        }
    }

    package func append(to bytes: inout ByteWriter) {
        bytes.append(UInt8(truncatingIfNeeded: letters >> 16))
        bytes.append(UInt8(truncatingIfNeeded: letters >> 8))
        bytes.append(UInt8(truncatingIfNeeded: letters))
    }

    /// The number of decimal places of the minor unit: 2 for USD, 0 for JPY, 3 for KWD.
    public var exponent: Int { Self.exponents[letters] ?? 2 }

    public var description: String { code }

    /// Orders by code.
    public static func < (a: Currency, b: Currency) -> Bool { a.letters < b.letters }

    /// The exponent of every supported currency, by packed code.
    private static let exponents: [UInt32: Int] = {
        let none = "BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX VND VUV XAF XOF XPF"
        let three = "BHD IQD JOD KWD LYD OMR TND"
        var exponents: [UInt32: Int] = [:]
        for (codes, exponent) in [(none, 0), (withTwoDigits, 2), (three, 3)] {
            for code in codes.utf8.split(separator: UInt8(ascii: " ")) {
                exponents[code.reduce(0) { $0 << 8 | UInt32($1) }] = exponent
            }
        }
        return exponents
    }()

    private static let withTwoDigits = """
        AED AFN ALL AMD AOA ARS AUD AWG AZN BAM BBD BDT BMD BND BOB BRL BSD BTN BWP BYN BZD CAD CDF CHF CNY COP \
        CRC CUP CVE CZK DKK DOP DZD EGP ERN ETB EUR FJD FKP GBP GEL GHS GIP GMD GTQ GYD HKD HNL HTG HUF IDR ILS \
        INR IRR JMD KES KGS KHR KPW KYD KZT LAK LBP LKR LRD LSL MAD MDL MGA MKD MMK MNT MOP MRU MUR MVR MWK MXN \
        MYR MZN NAD NGN NIO NOK NPR NZD PAB PEN PGK PHP PKR PLN QAR RON RSD RUB SAR SBD SCR SDG SEK SGD SHP SLE \
        SOS SRD SSP STN SVC SYP SZL THB TJS TMT TOP TRY TTD TWD TZS UAH USD UYU UZS VED VES WST XCD XCG YER ZAR \
        ZMW ZWG
        """
}
