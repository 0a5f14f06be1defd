package import PDF
import Synchronization

/// A capability whose emails carry documents. See ``MailDocument``.
package protocol MailDocumentProvider: Capability {
    /// Returns a printer for each of the capability's kinds of documents.
    static func mailPrinters(_ platform: Platform) -> [String: MailPrinter]
}

/// The printers of all capabilities. They need the platform's services, which in turn need ``printing``, so the platform
/// is attached afterwards.
package final class MailPrinters: Sendable {
    private struct State {
        /// Weak, because the platform's services hold the printers.
        weak var platform: Platform?
        var providers: [String: any MailDocumentProvider.Type] = [:]
    }

    private let state = Mutex(State())

    package init() {}

    package var printing: MailPrinting {
        MailPrinting { document, mail in
            let (platform, provider) = self.state.withLock { ($0.platform, $0.providers[document.kind]) }
            guard let platform, let printer = provider?.mailPrinters(platform)[document.kind] else { return nil }
            return try await printer(document, mail)
        }
    }

    package func attach(to platform: Platform) {
        var attached = State(platform: platform)
        for case let provider as any MailDocumentProvider.Type in platform.registry.capabilities {
            for kind in provider.mailPrinters(platform).keys {
                let previous = attached.providers.updateValue(provider, forKey: kind)
                precondition(previous == nil, "a kind of document has one printer")
            }
        }
        state.withLock { [attached] in $0 = attached }
    }
}

extension MailAttachment {
    /// Renders a document, marked as a test in test mode. Returns nil if the node has no fonts.
    ///
    /// - Parameter name: The file name without `.pdf`.
    package init?(pdf document: Document, named name: String, _ platform: Platform) async throws {
        let document = await platform.payments.ledger.isTestMode ? document.markedAsTest() : document
        do {
            let printed = try await DocumentRenderer.mail.print(document)
            self.init(name: name + ".pdf", mediaType: "application/pdf", bytes: printed.bytes)
        } catch RenderError.noFonts {
            return nil
        }
    }
}
