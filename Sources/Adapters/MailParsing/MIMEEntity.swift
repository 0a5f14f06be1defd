import CGMime
import Synchronization

/// A mail or one of its parts, as GMime parsed it. It is valid only inside ``withParsed(_:_:)``.
struct MIMEEntity {
    private typealias Field = UnsafeMutablePointer<GMimeHeader>

    /// GMime's address parser is recursive, so it gets only the beginning of a long field.
    private static let fieldBytesLimit = 8 << 10

    /// GMime has global tables, and not all of them are locked.
    private static let library: Mutex<Void> = {
        g_mime_init()
        // Attached mails are passed on as files. Parsing them would only add another way to nest.
        for subtype in ["rfc822", "rfc2822", "news", "global"] {
            g_mime_object_register_type("message", subtype, g_mime_part_get_type())
        }
        "utf-8".withCString { utf8 in
            "windows-1252".withCString { windows in
                var charsets: [UnsafePointer<CChar>?] = [utf8, windows, nil]
                g_mime_parser_options_set_fallback_charsets(g_mime_parser_options_get_default(), &charsets)
            }
        }
        return Mutex(())
    }()

    private let object: UnsafeMutablePointer<GMimeObject>

    /// Calls `body` unless the bytes do not begin with a header.
    static func withParsed(_ bytes: ArraySlice<UInt8>, _ body: (MIMEEntity) -> Void) {
        guard !bytes.isEmpty else { return }
        library.withLock { _ in
            let stream = bytes.withUnsafeBytes {
                g_mime_stream_mem_new_with_buffer($0.baseAddress?.assumingMemoryBound(to: CChar.self), $0.count)
            }
            defer { g_object_unref(stream) }
            let parser = g_mime_parser_new_with_stream(stream)
            defer { g_object_unref(parser) }
            // Parsed as a part, because for a message GMime would parse every address field, whatever its length.
            guard let root = g_mime_parser_construct_part(parser, nil) else { return }
            defer { g_object_unref(root) }
            body(MIMEEntity(object: root))
        }
    }

    // MARK: Header

    /// All fields in their order, unfolded and decoded (RFC 2047).
    var fields: [MailPart.Field] {
        let list = g_mime_object_get_header_list(object)
        return (0..<g_mime_header_list_get_count(list)).compactMap { index in
            guard let field = g_mime_header_list_get_header_at(list, index), let name = g_mime_header_get_name(field)
            else { return nil }
            return MailPart.Field(name: String(cString: name), value: Self.decodedValue(of: field) ?? "")
        }
    }

    /// Returns the first field of a name, unfolded and decoded (RFC 2047).
    func header(_ name: String) -> String? { field(name).flatMap(Self.decodedValue) }

    /// Returns all fields of a name, not decoded.
    func headers(_ name: String) -> [String] {
        let list = g_mime_object_get_header_list(object)
        let name = name.lowercased()
        return (0..<g_mime_header_list_get_count(list)).compactMap { index in
            guard let field = g_mime_header_list_get_header_at(list, index), let label = g_mime_header_get_name(field),
                String(cString: label).lowercased() == name, let value = g_mime_header_get_raw_value(field)
            else { return nil }
            return String(String(cString: value).withoutOuterSpace)
        }
    }

    private func field(_ name: String) -> Field? {
        g_mime_header_list_get_header(g_mime_object_get_header_list(object), name)
    }

    private func repairedHeader(_ name: String) -> [UInt8]? { field(name).flatMap(Self.repairedValue) }

    private func rawHeader(_ name: String) -> [UInt8]? { field(name).flatMap(Self.rawValue) }

    private static func decodedValue(of field: Field) -> String? {
        guard let value = repairedValue(of: field), let text = g_mime_utils_header_decode_text(nil, value.cString)
        else { return g_mime_header_get_value(field).map { String(cString: $0) } }
        defer { g_free(text) }
        return String(String(cString: text).withoutOuterSpace)
    }

    /// Returns an unfolded field if GMime would decode only a part of it as it is.
    private static func repairedValue(of field: Field) -> [UInt8]? {
        rawValue(of: field).flatMap {
            EncodedWords.repaired($0.prefix(fieldBytesLimit).filter { $0 != 10 && $0 != 13 })
        }
    }

    private static func rawValue(of field: Field) -> [UInt8]? {
        g_mime_header_get_raw_value(field).map { Array(UnsafeRawBufferPointer(start: $0, count: strlen($0))) }
    }

    /// Returns the mailboxes of an address field, including those in groups. Domains are in their ASCII form.
    func mailboxes(_ name: String) -> [ParsedMail.Mailbox] {
        guard let value = (repairedHeader(name) ?? rawHeader(name))?.prefix(Self.fieldBytesLimit),
            let list = internet_address_list_parse(nil, value.cString)
        else { return [] }
        defer { g_object_unref(list) }
        return Self.mailboxes(in: list, depth: 0)
    }

    /// Returns the first mailbox of a field. Contact forms often write a name and an address without angle brackets.
    func mailbox(_ name: String) -> ParsedMail.Mailbox? {
        let parsed = mailboxes(name).first
        if let parsed, parsed.address.contains("@"), !parsed.address.contains(" ") { return parsed }
        let words = (header(name) ?? "").split { $0.isWhitespace || "<>\"".contains($0) }
        guard let address = words.last, address.contains("@"), words.count(where: { $0.contains("@") }) == 1 else {
            return parsed
        }
        let name = words.dropLast().joined(separator: " ")
        return ParsedMail.Mailbox(name: name.isEmpty ? nil : name, address: String(address))
    }

    private static func mailboxes(
        in list: UnsafeMutablePointer<InternetAddressList>,
        depth: Int
    ) -> [ParsedMail.Mailbox] {
        (0..<internet_address_list_length(list)).flatMap { index -> [ParsedMail.Mailbox] in
            guard let entry = internet_address_list_get_address(list, index) else { return [] }
            if let group: UnsafeMutablePointer<InternetAddressGroup> = cast(entry, internet_address_group_get_type()) {
                return depth == 0 ? mailboxes(in: internet_address_group_get_members(group), depth: 1) : []
            }
            let mailbox: UnsafeMutablePointer<InternetAddressMailbox>? = cast(
                entry,
                internet_address_mailbox_get_type()
            )
            guard let mailbox, let address = internet_address_mailbox_get_idn_addr(mailbox) else { return [] }
            let name = internet_address_get_name(entry).map { String(cString: $0) }
            return [ParsedMail.Mailbox(name: name?.isEmpty == false ? name : nil, address: String(cString: address))]
        }
    }

    /// Returns the ids in a field, without their angle brackets.
    ///
    /// They are only compared, so malformed ones are kept as they are. GMime would stop at the first of them.
    func messageIDs(_ name: String) -> [String] {
        guard let value = rawHeader(name)?.suffix(Self.fieldBytesLimit) else { return [] }
        let bracketed = value.split(separator: UInt8(ascii: "<"), omittingEmptySubsequences: false).dropFirst()
        let ids = bracketed.isEmpty ? value.split { $0 <= 32 } : bracketed.map { $0.prefix { $0 != UInt8(ascii: ">") } }
        return ids.map { String(decoding: $0.filter { $0 > 32 }, as: UTF8.self) }.filter { !$0.isEmpty }
    }

    /// The type and subtype, in lowercase.
    var mediaType: String {
        guard let type = g_mime_object_get_content_type(object), let text = g_mime_content_type_get_mime_type(type)
        else { return "text/plain" }
        defer { g_free(text) }
        return String(cString: text).lowercased()
    }

    /// Returns a parameter of `Content-Type`, in lowercase.
    func parameter(_ name: String) -> String? {
        g_mime_object_get_content_type_parameter(object, name).map { String(cString: $0).lowercased() }
    }

    // MARK: Content

    private var part: UnsafeMutablePointer<GMimePart>? { Self.cast(object, g_mime_part_get_type()) }

    /// The name from `Content-Disposition` or `Content-Type`, in the encoding of RFC 2231 or RFC 2047.
    var fileName: String? {
        repairedParameter("filename", of: "Content-Disposition") ?? repairedParameter("name", of: "Content-Type")
            ?? part.flatMap { g_mime_part_get_filename($0) }.map { String(cString: $0) }
    }

    private func repairedParameter(_ name: String, of field: String) -> String? {
        guard let value = repairedHeader(field)?.drop(while: { $0 != UInt8(ascii: ";") }).dropFirst(),
            let list = g_mime_param_list_parse(nil, value.cString)
        else { return nil }
        defer { g_object_unref(list) }
        return g_mime_param_list_get_parameter(list, name).flatMap { g_mime_param_get_value($0) }.map {
            String(cString: $0)
        }
    }

    var isAttachment: Bool { part.map { g_mime_part_is_attachment($0) != 0 } ?? false }

    /// The parts of a multipart, or nil for any other entity.
    var children: [MIMEEntity]? {
        guard let multipart: UnsafeMutablePointer<GMimeMultipart> = Self.cast(object, g_mime_multipart_get_type())
        else { return nil }
        return (0..<g_mime_multipart_get_count(multipart)).compactMap { index in
            g_mime_multipart_get_part(multipart, index).map { MIMEEntity(object: $0) }
        }
    }

    /// The text before the first boundary of a multipart.
    var prologue: String? {
        let multipart: UnsafeMutablePointer<GMimeMultipart>? = Self.cast(object, g_mime_multipart_get_type())
        return multipart.flatMap { g_mime_multipart_get_prologue($0) }.map { String(cString: $0) }
    }

    /// The body without its transfer encoding.
    var content: [UInt8] {
        guard let part, let wrapper = g_mime_part_get_content(part), let array = g_byte_array_new() else { return [] }
        // The stream takes over the array.
        let stream = g_mime_stream_mem_new_with_byte_array(array)
        defer { g_object_unref(stream) }
        g_mime_data_wrapper_write_to_stream(wrapper, stream)
        return Array(UnsafeBufferPointer(start: array.pointee.data, count: Int(array.pointee.len)))
    }

    private static func cast<Target>(
        _ instance: UnsafeMutableRawPointer,
        _ type: GType
    ) -> UnsafeMutablePointer<Target>? {
        let matches = g_type_check_instance_is_a(instance.assumingMemoryBound(to: GTypeInstance.self), type) != 0
        return matches ? instance.assumingMemoryBound(to: Target.self) : nil
    }
}
