internal import APIKit
internal import Domain
internal import PDF
internal import Synchronization

/// A capability whose mails carry documents. See ``MailDocument``.
protocol MailDocumentProvider: Capability {
    /// Returns a printer for each of the capability's kinds of documents.
    static func mailPrinters(_ platform: Platform) -> [String: MailPrinter]
}

/// The printers of all capabilities. They need the platform's services, which in turn need ``printing``, so they are
/// added afterwards.
final class MailPrinters: Sendable {
    private let printers = Mutex<[String: MailPrinter]>([:])

    /// Holds the printers weakly, because they hold the services that hold it.
    var printing: MailPrinting {
        MailPrinting { [weak self] document, mail in
            guard let printer = self?.printers.withLock({ $0[document.kind] }) else { return nil }
            return try await printer(document, mail)
        }
    }

    func add(for platform: Platform) {
        for case let provider as any MailDocumentProvider.Type in platform.registry.capabilities {
            let added = provider.mailPrinters(platform)
            printers.withLock { $0.merge(added) { _, _ in preconditionFailure("a kind of document has one printer") } }
        }
    }
}

extension MailAttachment {
    /// Renders a document, marked as a test in test mode. Returns nil if the node has no fonts.
    ///
    /// - Parameter name: The file name without `.pdf`.
    init?(pdf document: Document, named name: String, _ platform: Platform) async throws {
        let document = await platform.payments.ledger.isTestMode ? document.markedAsTest() : document
        do {
            let printed = try await DocumentRenderer.shared.print(document)
            self.init(name: name + ".pdf", mediaType: "application/pdf", bytes: printed.bytes)
        } catch RenderError.noFonts {
            return nil
        }
    }
}
