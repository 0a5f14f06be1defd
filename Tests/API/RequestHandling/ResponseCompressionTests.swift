import CZlib
import HTTPTypes
import HummingbirdTesting
import NIOCore
import TestAssertions
import Testing

@testable import API
@testable import APIPageFramework
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APIStore
@testable import APITestSupport

@Suite struct ResponseCompressionTests {
    private static func get(
        _ uri: String,
        _ headers: HTTPFields,
        _ client: TestServer.Client
    ) async throws -> APIResponse {
        APIResponse(
            response: try await client.client.executeRequest(uri: uri, method: .get, headers: headers, body: nil)
        )
    }

    /// Returns nil unless the input is one complete gzip stream with a correct checksum.
    private static func gunzip(_ compressed: [UInt8]) -> [UInt8]? {
        var input = compressed
        var output = [UInt8](repeating: 0, count: 4 << 20)
        var stream = z_stream()
        let status = input.withUnsafeMutableBufferPointer { source in
            output.withUnsafeMutableBufferPointer { target in
                stream.next_in = source.baseAddress
                stream.avail_in = uInt(source.count)
                stream.next_out = target.baseAddress
                stream.avail_out = uInt(target.count)
                return withUnsafeMutablePointer(to: &stream) { stream in
                    _ = gala_gunzip_init(stream)
                    defer { inflateEnd(stream) }
                    return inflate(stream, Z_FINISH)
                }
            }
        }
        return status == Z_STREAM_END && stream.avail_in == 0 ? Array(output.prefix(Int(stream.total_out))) : nil
    }

    @Test func staticFilesDecompressToTheirPlainForm() async throws {
        try await TestServer().test { client async throws in
            // The second request for each is served from the cache.
            for path in [PageAssets.root + "style.css", "/docs", PageAssets.root + "style.css", "/docs"] {
                let plain = try await Self.get(path, [:], client)
                let small = try await Self.get(path, [.acceptEncoding: "br, gzip"], client)
                expectNil(plain.headers[.contentEncoding])
                expectEqual(small.headers[.contentEncoding], "gzip")
                expectEqual(plain.headers[.vary], "Accept-Encoding")
                expectEqual(small.headers[.vary], "Accept-Encoding")
                expectEqual(small.headers[.contentLength], "\(small.bytes.count)")
                expectComparison(small.bytes.count, <, plain.bytes.count / 2)
                let isSame = Self.gunzip(small.bytes) == plain.bytes
                expect(isSame, "\(path)")
                guard let tag = small.headers[.eTag] else { continue }
                expectEqual(tag, plain.headers[.eTag].map { "W/" + $0 })
                try await expectEqual(Self.get(path, [.ifNoneMatch: tag], client).status, 304)
            }
        }
    }

    @Test func anErrorPageIsNotKeptAsAStaticFile() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let headers: HTTPFields = [.accept: "text/html", .acceptEncoding: "gzip"]
            let plain = try await Self.get("/docs", [:], client)
            // The first round must not fill the cache with the error, and the second must not answer from the cache.
            for _ in 0..<2 {
                server.platform.restoreGate.close(expectsRestore: true)
                let refusal = try await Self.get("/docs", headers, client)
                server.platform.restoreGate.close(expectsRestore: false)
                try await server.platform.restoreGate.refresh()
                let page = try await Self.get("/docs", headers, client)
                expectEqual([refusal.status, page.status], [503, 200])
                expectEqual([refusal, page].map { Self.gunzip($0.bytes) == plain.bytes }, [false, true])
            }
        }
    }

    @Test func anotherSiteCannotMeasureAPageWithCookies() async throws {
        try await TestServer().test { client async throws in
            for (site, isCompressed) in [("same-origin", true), ("same-site", false), ("cross-site", false)] {
                let headers: HTTPFields = [.acceptEncoding: "gzip", .cookie: "a=b", .fetchSite: site]
                let page = try await Self.get("/sign-in", headers, client)
                expectEqual(page.headers[.contentEncoding] == "gzip", isCompressed, "\(site)")
                let html = Self.gunzip(page.bytes) ?? page.bytes
                expectSuffix(String(decoding: html, as: UTF8.self), "</html>")
                // The flag for a file name, which is the padding.
                if isCompressed { expectEqual(page.bytes[3], 8) }
            }
            let stranger = try await Self.get("/sign-in", [.acceptEncoding: "gzip", .fetchSite: "cross-site"], client)
            expectEqual(stranger.headers[.contentEncoding], "gzip")
        }
    }

    @Test func gzipIsUsedOnlyIfAccepted() {
        for header in ["gzip", "GZIP;q=0.1", "*", "deflate, gzip"] { expect(ResponseCompression.acceptsGzip(header)) }
        for header in [nil, "", "identity", "br", "gzip;q=0", "*, gzip;q=0"] {
            expect(!ResponseCompression.acceptsGzip(header))
        }
    }
}
