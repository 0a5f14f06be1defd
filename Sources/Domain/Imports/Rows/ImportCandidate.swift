import DomainAccounts
import DomainCore
import DomainDonors

/// A row that books a gift or may change an earlier gift, with the keys under which an earlier gift may be stored.
struct ImportCandidate {
    enum Action {
        case book
        /// The payment was refunded in full, or never arrived.
        case refundInFull, void
        /// The row refunds a transaction that is not in its file.
        case deduct
        /// These actions only store staff's answer: the row is left out, or it refunds another row of the file.
        case ignore, confirmRefund
    }

    let line: Int
    let event: EventID
    let action: Action
    let payment: ImportedPayment
    var refunds: [ImportLinks.Refund]
    /// The digest of the donor as the row names them, or zero if the row names nobody.
    let donor: DonorDigest
    /// The digests that the donor has in other encodings of the file.
    let donorsInOtherEncodings: [DonorDigest]
    /// The key of the row's slot, given by the row's position among the file's gifts with the same id.
    var transaction: DonorDigest?
    /// For a gateway's id, the key of its slot within the event. An import without a plan uses this slot, and so does a
    /// share of a payment that is divided among events.
    let eventSlot: DonorDigest?
    /// The transaction id, unless it comes from a gateway, whose ids never repeat.
    var repeatableID: String?
    /// The other spellings that the id has in other encodings of the file.
    let idsInOtherEncodings: [String]
    /// The number of earlier gifts in the file that have this id.
    let repetition: Int
    /// Whether the file has other gifts with this id.
    let isRepeated: Bool
    /// The digest of the row's content, followed by the digests that earlier imports may have given the row. Empty if
    /// the content must not identify a gift: for a refund, and for a failed or returned payment that has a twin among
    /// the file's gifts.
    let contents: [DonorDigest]
    let answer: ImportAnswer?
    let question: ImportPlan.Question?
    /// Whether the row is a card payment that was made on this site.
    let isOwnCharge: Bool
    /// Nil if the organization or the import has no decisions, or if the file has too many equal lines to number this
    /// one.
    let id: LineID?
    /// The ``ImportLayout/fingerprint``.
    let layout: UInt64
    let isInStatement: Bool
    /// A keyed digest of a statement's ``LineFacts/payer``.
    let payer: UInt64?
    /// A keyed digest of the direction and the ``LineFacts/standingOrder``. Only a reconciled line has one.
    let standingOrder: UInt64?
    /// Replaces the donor that the row names.
    let assignedDonor: DonorChoice?

    /// The details that find or create the donor of its gift.
    var details: ContactDetails? {
        guard let assignedDonor else { return payment.entry.donor }
        return assignedDonor.name.map { ContactDetails(name: $0) }
    }

    /// The recorded money that staff have confirmed as this row.
    var confirmedMatch: MoneyReference? { question?.doubt == .probablyKnown && answer == .skip ? question?.match : nil }

    /// Whether the row says that some or all of its gift was refunded, or never arrived.
    var reducesGift: Bool { action != .book || payment.refunded + payment.disputed > 0 || !refunds.isEmpty }

    var slots: TransactionSlots.Name? { repeatableID.map { .init(id: $0, event: event) } }

    /// Whether the row may be matched with recorded money. A failed payment may not, because the donor may have paid
    /// again in another way.
    var mayResemble: Bool { (action == .book || action == .refundInFull) && !contents.isEmpty && !payment.isFromHMRC }

    /// The id in a row of this platform's own export.
    var exportedGift: UInt64? { payment.transactionID.flatMap { $0.first == "#" ? UInt64($0.dropFirst()) : nil } }

    /// Returns whether the row names the donor that an earlier import has read, in whichever encoding.
    func names(_ earlier: DonorDigest) -> Bool { earlier == donor || donorsInOtherEncodings.contains(earlier) }

    /// Returns whether the row is about the gift that was booked under the row's id.
    ///
    /// An id that can repeat must also have the same day. A refund is exempt, because it has its own day. But two
    /// platforms may both count from 1, so a refund with a short id must have the same donor.
    func matches(_ source: ImportedRow.Source) -> Bool {
        guard let id = repeatableID, source.writtenDate != payment.writtenDate else { return true }
        return action == .deduct && (id.utf8.count >= 8 || names(source.donor) || donor == .zero)
    }

    /// Reads the candidates of one file.
    struct Reader {
        /// A row as the file has it, in one encoding.
        private struct WrittenRow {
            let cells: [String]
            let payment: ImportedPayment
            let donor: DonorDigest
        }

        private let reader: ImportRowReader
        private let plan: ImportPlan
        private let event: EventID
        private let secrets: any SecretMaker
        private let basicReaders: [ImportRowReader]
        private let key: LineKey?
        private let fingerprint: UInt64

        init(
            _ reader: ImportRowReader,
            _ plan: ImportPlan,
            for upload: GiftImport,
            _ key: LineKey?,
            _ secrets: any SecretMaker
        ) {
            self.key = upload.keepsDecisions ? key : nil
            fingerprint = reader.layout.fingerprint
            self.reader = reader
            self.plan = plan
            self.secrets = secrets
            event = upload.event
            basicReaders = Self.basicLayouts(reader.layout).map {
                ImportRowReader($0, in: upload.currency, at: upload.createdAt)
            }
        }

        /// The columns that an import without rules detected, with each likely answer to its question about the others.
        private static func basicLayouts(_ layout: ImportLayout) -> [ImportLayout] {
            guard layout.rules != nil else { return [] }
            let identifying: [ImportColumn] = [
                .amount, .date, .name, .firstName, .lastName, .email, .reference, .anonymous,
            ]
            let detected = ImportColumn.detect(in: layout.headers).filter { identifying.contains($0.key) }
            let chosen = layout.columns.filter { identifying.contains($0.key) }
            let answers = [2, 5].map { count in
                detected.merging(chosen.filter { identifying.prefix(count).contains($0.key) }) { first, _ in first }
            }
            // Without these columns, both readings of the chosen ones agree.
            let differing: [ImportColumn] = [
                .firstName, .anonymous, .company, .transactionId, .chequeNumber, .giftPart,
            ]
            var seen: Set<[ImportColumn: Int]> = differing.allSatisfy { layout.columns[$0] == nil } ? [chosen] : []
            return (answers + [chosen]).filter { seen.insert($0).inserted }.map { columns in
                var basic = layout
                basic.columns = columns
                basic.rules = nil
                return basic
            }
        }

        /// Returns the ``LineID`` that the preview has given a row.
        func plannedID(of row: CSVRows.Row, _ reading: RowClassifier.Reading) -> LineID? {
            guard let key, row.line < plan.firstUncountedLine ?? .max,
                let content = reader.content(of: reading, row.cells ?? [])
            else { return nil }
            let digest = plan.earlierDigests[row.line] ?? key.digest(of: content)
            return LineID(digest: digest, occurrence: plan.occurrences[row.line] ?? 0)
        }

        /// Returns nil for a row that neither books nor changes a gift, and has no answer to store.
        func read(_ row: CSVRows.Row, _ reading: RowClassifier.Reading, as lineID: LineID?) -> ImportCandidate? {
            guard let payment = reading.payment, let cells = row.cells,
                let action = Self.action(reading, payment) ?? (lineID == nil ? nil : answeredAction(reading))
            else { return nil }
            let rules = reader.layout.rules
            let fund = reader.cell(.fund, cells)
            let event = (fund.isEmpty ? nil : rules?.funds[ImportForecast.Fund.number(of: fund)]) ?? event
            let id = action == .deduct ? payment.relatedID : payment.transactionID
            let written = reading.content == nil ? payment : (try? reader.payment(cells)) ?? payment
            let donor = written.entry.donor?.identity(secrets) ?? .zero
            let others = reader.otherReadings(of: row).compactMap { other -> WrittenRow? in
                guard let cells = other.cells, let payment = try? reader.payment(cells) else { return nil }
                return WrittenRow(
                    cells: cells,
                    payment: payment,
                    donor: payment.entry.donor?.identity(secrets) ?? .zero
                )
            }
            var contents: [DonorDigest] = []
            if action != .deduct, !reading.link.hasTwin {
                let own = WrittenRow(cells: cells, payment: written, donor: donor)
                for found in ([own] + others).flatMap({ digests(of: $0, to: event) }) where !contents.contains(found) {
                    contents.append(found)
                }
            }
            let slot = id.map { TransactionSlots.key(reading.link.repetition, of: $0, in: event, secrets) }
            let otherIDs = others.compactMap { action == .deduct ? $0.payment.relatedID : $0.payment.transactionID }
            let gatewayID = id.flatMap { TransactionSlots.isFromGateway($0) ? $0 : nil }
            let shared = gatewayID.flatMap { id in
                rules?.isPlanned == true ? TransactionSlots.key(reading.link.repetition, of: id, in: nil, secrets) : nil
            }
            let question = plan.questions[row.line]
            let answer = question?.answer(rules) ?? rules?.answers[row.line]
            let payer = reader.statement.isStatement ? payment.facts.payer : nil
            let knownDonor = payer.flatMap { plan.donors[importHash($0)] }.map { DonorChoice(id: $0) }
            return ImportCandidate(
                line: row.line,
                event: event,
                action: action,
                payment: payment,
                refunds: action == .deduct ? [.init(payment)] : reading.link.refunds,
                donor: donor,
                donorsInOtherEncodings: others.map(\.donor),
                transaction: shared ?? slot,
                eventSlot: shared == nil ? nil : slot,
                repeatableID: gatewayID == nil ? id : nil,
                idsInOtherEncodings: otherIDs.filter { $0 != id },
                repetition: reading.link.repetition,
                isRepeated: reading.link.repetition > 0 || reading.link.sharesID,
                contents: contents,
                answer: answer,
                question: question,
                isOwnCharge: plan.ownCharges.contains(row.line),
                id: lineID,
                layout: fingerprint,
                isInStatement: reader.statement.isStatement,
                payer: payer.flatMap { key?.digest(of: $0.utf8) },
                standingOrder: rules?.reconciles == true ? standingOrder(of: payment) : nil,
                assignedDonor: (answer == .assign ? question?.donorChoice(rules) : nil) ?? knownDonor
            )
        }

        private func standingOrder(of payment: ImportedPayment) -> UInt64? {
            let direction = reader.currency.code + (payment.isNegative ? "-" : "+")
            return payment.facts.standingOrder.flatMap { key?.digest(of: (direction + $0).utf8) }
        }

        private func answeredAction(_ reading: RowClassifier.Reading) -> Action? {
            guard let rules = reader.layout.rules else { return nil }
            if rules.excludedLines.contains(reading.line) { return .ignore }
            if reading.link.isDoubtful { return rules.isRefund(reading.line).map { $0 ? .confirmRefund : .ignore } }
            switch plan.questions[reading.line]?.answer(rules) {
            case .deduct: return .confirmRefund
            case .skip: return .ignore
            default: return nil
            }
        }

        /// Returns the digest of a row's content, and then the digests that earlier imports may have given the row.
        private func digests(of row: WrittenRow, to event: EventID) -> [DonorDigest] {
            var own = row.payment.entry
            own.date = row.payment.writtenDate
            var found = [digest(own, from: row.donor, to: event)]
            if own.donor == nil, let description = row.payment.description {
                // An earlier import may have read the description as the name.
                found.append(digest(own, from: ContactDetails(name: description).identity(secrets), to: event))
            }
            for entry in basicReaders.compactMap({ try? $0.basicEntry(row.cells) }) {
                let isSameDonor = entry.donor?.name == own.donor?.name && entry.donor?.email == own.donor?.email
                let isSameGift =
                    (entry.date, entry.amount) == (own.date, own.amount)
                    && (entry.reference ?? "").utf8.elementsEqual((own.reference ?? "").utf8)
                if isSameDonor, isSameGift { continue }
                let donor = isSameDonor ? row.donor : entry.donor?.identity(secrets) ?? .zero
                found.append(digest(entry, from: donor, to: event))
            }
            return found
        }

        private func digest(_ entry: OfflineGiftEntry, from donor: DonorDigest, to event: EventID) -> DonorDigest {
            let text = "\(event) \(entry.date) \(entry.amount) \(entry.reference ?? "")"
            return secrets.donorDigest(of: Array(text.utf8), after: donor)
        }

        /// Returns nil for a row that is merely unticked or of another type, because staff may import a file in parts.
        private static func action(_ reading: RowClassifier.Reading, _ payment: ImportedPayment) -> Action? {
            if reading.outcome == .gift { return .book }
            guard case .leftOut = reading.outcome, reading.role == .gift || !reading.link.sharesID else { return nil }
            switch reading.role {
            case .gift, .returned: return .refundInFull
            case .unpaid: return .void
            case .refund: return reading.link.giftLine == 0 && payment.relatedID != nil ? .deduct : nil
            case .other, .outgoing: return nil
            }
        }
    }
}
