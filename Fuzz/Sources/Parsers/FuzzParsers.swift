import API
import Foundation
import FuzzSupport

/// Fuzzes the parser that `FUZZ_PARSER` names. The main package builds this program, because the API is no library product.
@main
enum FuzzParsers {
    static func main() throws {
        Assembly.install(Assembly.all)
        switch ProcessInfo.processInfo.environment["FUZZ_PARSER"] {
        case "http-heads": try FuzzHTTPHeads.main()
        case "json": try FuzzJSON.main()
        case "records": try FuzzRecords.main()
        case "multipart": try FuzzMultipart.main()
        case "csv": try FuzzCSV.main()
        case "import-rows": try FuzzImportRows.main()
        case "sheets": try FuzzSheets.main()
        case "icalendar": try FuzzICalendar.main()
        case "zones": try FuzzZones.main()
        case "protobuf": try FuzzProtobuf.main()
        default: throw Finding("set FUZZ_PARSER to one of the parsers in Fuzz/run.sh")
        }
    }
}

extension String {
    init(lossy bytes: some Collection<UInt8>) { self.init(decoding: bytes, as: UTF8.self) }

    /// The UTF-8 bytes, with CRLF for each line feed.
    var withCRLF: [UInt8] { Array(replacing("\n", with: "\r\n").utf8) }
}
