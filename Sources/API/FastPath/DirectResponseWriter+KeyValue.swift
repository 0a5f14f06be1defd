import APIRequestHandling
import APISiteServices
import APIStore
import HTTPTypes
import Hummingbird
import KVService
import KVStore

/// Fast-path responses to single-key requests.
extension DirectResponseWriter {
    /// The precomputed headers that all value responses share.
    private static let valueHeaders = ByteWriter.array { text in
        for field in KeyValueRoutes.valueHeaders { text.appendField(field.name, field.value) }
    }

    func write(
        _ result: Result<VersionedValue?, KeyValueError>,
        _ request: DirectReceipt,
        _ client: DirectClient,
        _ head: inout ByteWriter
    ) -> Body {
        switch result {
        case .success(let found?):
            do throws(Problem) {
                let view = found.bytes.count > ResponseBody.partBytes ? request.view : nil
                let reservation = try (view?.budget ?? budget).reserve(responseBytes: found.bytes.count)
                writeHead(200, request, client, &head, bodyBytes: found.bytes.count) { head in
                    Self.write(found.version, &head)
                    head.append(Self.valueHeaders)
                }
                return Body(bytes: found.bytes, reservation: reservation)
            } catch {
                return write(error, request, client, &head)
            }
        case .success(nil): return write(KeyValueRoutes.noValue, request, client, &head)
        case .failure(let error): return write(error, request, client, &head)
        }
    }

    func write(
        _ result: Result<KeyVersion, KeyValueError>,
        _ request: DirectReceipt,
        _ client: DirectClient,
        _ head: inout ByteWriter
    ) -> Body {
        switch result {
        case .success(let version):
            writeHead(204, request, client, &head) { Self.write(version, &$0) }
            return Body()
        case .failure(let error): return write(error, request, client, &head)
        }
    }

    private func write(
        _ error: KeyValueError,
        _ request: DirectReceipt,
        _ client: DirectClient,
        _ head: inout ByteWriter
    ) -> Body {
        let path = String(decoding: request.path, as: UTF8.self)
        return write(Problem(error, location: path), request, client, &head)
    }

    private static func write(_ version: KeyVersion, _ head: inout ByteWriter) {
        head.append("ETag: ")
        EntityTag(version).write(to: &head)
        head.append("\r\n")
    }
}
