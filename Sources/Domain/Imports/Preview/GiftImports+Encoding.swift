import DomainCore
import DomainDonors
import KVStore

extension FeatureLevel {
    /// The level from which an import can have any ``LegacyEncoding``, recognizes rows that were read in another one,
    /// and books a row whose email address is not valid.
    static let chosenEncodings: FeatureLevel = 9
}

/// Asks for the encoding of a file that is not Unicode, and applies the answer. Until staff answer, the preview reads
/// the file as Windows-1252.
extension GiftImports {
    /// Refuses an encoding that a node of level 8 could not read in the stored import.
    func requireAvailable(_ encoding: LegacyEncoding?) throws(DomainError) {
        guard encoding?.predatesLevel9 == false, context.database.level < .chosenEncodings else { return }
        throw .upgradeNotFinished
    }

    /// Refuses to book a file that may repeat rows in another encoding, while a node of level 8 could run the job. That
    /// node would book them again.
    func requireRecognizedRows(of upload: GiftImport) throws(DomainError) {
        guard upload.layout?.encoding != nil, context.database.level < .chosenEncodings else { return }
        if upload.isReconciled || upload.preview.forecast?.known ?? 0 > 0 { throw .upgradeNotFinished }
    }

    /// Reads the headers again in the chosen encoding. If they change, it returns the answers for earlier files that
    /// have the new headers, and applies them.
    func choose(_ encoding: LegacyEncoding, for upload: inout GiftImport) async throws -> KnownLayout? {
        guard let old = upload.layout, let rules = old.rules, rules.isPlanned else { return nil }
        try requireAvailable(encoding)
        let head = try await ImportFile.part(0, of: upload, context.database)
        var layout = try ImportLayout(detectingIn: head, isWhole: upload.partCount == 1, as: encoding, rules: rules)
        let hasSameColumns = layout.start == old.start && layout.delimiter == old.delimiter
        if hasSameColumns, layout.headers == old.headers || old.hasChosenColumns || rules.hasChosenExtraColumns {
            upload.layout?.headers = layout.headers
            upload.layout?.encoding = encoding
        } else {
            if upload.isReconciled { layout.prepareAsStatement(head: head) }
            if layout.columns[.date] == old.columns[.date] { layout.dateOrder = old.dateOrder }
            if layout.columns[.amount] == old.columns[.amount] { layout.decimalMark = old.decimalMark }
            upload.layout = layout
        }
        guard layout.fingerprint != old.fingerprint, !old.hasChosenColumns else { return nil }
        return try await applyKnownLayout(to: &upload)
    }

    /// Adds the question about the encoding to the preview, or checks the chosen encoding.
    ///
    /// - Parameter survey: Has seen the rows below the header.
    /// - Throws: `invalid` if the chosen encoding cannot decode the file.
    func conclude(_ survey: EncodingSurvey, for upload: inout GiftImport) async throws {
        guard let layout = upload.layout, upload.isPlanned else { return }
        var survey = survey
        var file = ImportFile(upload, layout, at: CSVRows.Position(), context.database)
        while file.position.offset < layout.start.offset, let row = try await file.next(limit: 1).first {
            survey.note(row)
        }
        if let encoding = layout.encoding { return try survey.requireDecodable(as: encoding) }
        guard let line = survey.firstLine else { return }
        let choices = survey.readings().map { ImportPreview.Choice(answer: $0.encoding.name, meaning: $0.sample) }
        upload.preview.questions.insert(.init(topic: .encoding, line: line, value: "", choices: choices), at: 0)
    }
}
