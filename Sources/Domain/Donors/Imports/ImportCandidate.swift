internal import DomainAccounts
internal import DomainCore

/// A row that books a gift or may change an earlier one, with the keys under which that may be known.
struct ImportCandidate {
    enum Action {
        case book
        /// The payment has gone back in full, or never arrived.
        case refundInFull, void
        /// The row refunds a transaction that is not in its file.
        case deduct
    }

    let line: Int
    let event: EventID
    let action: Action
    let payment: ImportedPayment
    var refunds: [ImportLinks.Refund]
    let donor: DonorDigest
    /// The slot that its position among the file's gifts with this id gives it.
    var transaction: DonorDigest?
    /// For a gateway's id, its slot in the event alone: that of an import without a plan, or of a share of the payment.
    let eventSlot: DonorDigest?
    /// Nil if it has no id, or a gateway's.
    let repeatableID: String?
    /// Whether the file has other gifts with this id.
    let isRepeated: Bool
    /// The digest of its content, and then those that imports without rules would have given it.
    let contents: [DonorDigest]
    let answer: ImportAnswer?
    /// Set if the row is a gift that only resembles it.
    let sameGift: ImportPlan.Question?
    let isOwnCharge: Bool

    var slots: TransactionSlots.Name? { repeatableID.map { .init(id: $0, event: event) } }

    /// A payment that failed may have been repeated in another way, so it resembles nothing.
    var mayResemble: Bool { (action == .book || action == .refundInFull) && !contents.isEmpty && !payment.isFromHMRC }

    /// The key of an ``ImportedRow`` that says that this row is a gift.
    func alias(of gift: UInt64, _ secrets: any SecretMaker) -> DonorDigest {
        secrets.donorDigest(of: Array("same \(gift)".utf8), after: contents.first ?? .zero)
    }

    /// The id in a row of this platform's own export.
    var exportedGift: UInt64? { payment.transactionID.flatMap { $0.first == "#" ? UInt64($0.dropFirst()) : nil } }

    /// Whether the row is about the gift that was booked under its id.
    ///
    /// An id that can repeat needs the same day. A refund has a day of its own, but two platforms may both count from 1,
    /// so a short id needs the same donor.
    func matches(_ source: ImportedRow.Source) -> Bool {
        guard let id = repeatableID, source.writtenDate != payment.writtenDate else { return true }
        return action == .deduct && (id.utf8.count >= 8 || source.donor == donor || donor == .zero)
    }

    /// Reads the candidates of one file.
    struct Reader {
        private let reader: ImportRowReader
        private let plan: ImportPlan
        private let event: EventID
        private let secrets: any SecretMaker
        private let basicReaders: [ImportRowReader]

        init(_ reader: ImportRowReader, _ plan: ImportPlan, for upload: GiftImport, _ secrets: any SecretMaker) {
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
                (basic.columns, basic.rules) = (columns, nil)
                return basic
            }
        }

        func read(_ row: CSVRows.Row, _ reading: RowClassifier.Reading) -> ImportCandidate? {
            guard let payment = reading.payment, let cells = row.cells, let action = Self.action(reading, payment)
            else { return nil }
            let (rules, fund) = (reader.layout.rules, reader.cell(.fund, cells))
            let event = (fund.isEmpty ? nil : rules?.funds[ImportForecast.Fund.number(of: fund)]) ?? event
            let id = action == .deduct ? payment.relatedID : payment.transactionID
            let donor = payment.entry.donor?.identity(secrets) ?? .zero
            var contents: [DonorDigest] = []
            if action != .deduct, !reading.link.hasTwin {
                var own = payment.entry
                own.date = payment.writtenDate
                contents = [digest(own, from: donor, to: event)]
                contents += misread(cells, own.date, contents, event)
                for entry in basicReaders.compactMap({ try? $0.basicEntry(cells) }) {
                    let isSameDonor = entry.donor?.name == own.donor?.name && entry.donor?.email == own.donor?.email
                    let isSameGift =
                        (entry.date, entry.amount) == (own.date, own.amount)
                        && (entry.reference ?? "").utf8.elementsEqual((own.reference ?? "").utf8)
                    if isSameDonor, isSameGift { continue }
                    let found = digest(
                        entry,
                        from: isSameDonor ? donor : entry.donor?.identity(secrets) ?? .zero,
                        to: event
                    )
                    if !contents.contains(found) { contents.append(found) }
                }
            }
            let slot = id.map { TransactionSlots.key(reading.link.repetition, of: $0, in: event, secrets) }
            let gatewayID = id.flatMap { TransactionSlots.isFromGateway($0) ? $0 : nil }
            let shared = gatewayID.flatMap { id in
                rules?.isPlanned == true ? TransactionSlots.key(reading.link.repetition, of: id, in: nil, secrets) : nil
            }
            let question = plan.questions[row.line]
            return ImportCandidate(
                line: row.line,
                event: event,
                action: action,
                payment: payment,
                refunds: action == .deduct ? [.init(payment)] : reading.link.refunds,
                donor: donor,
                transaction: shared ?? slot,
                eventSlot: shared == nil ? nil : slot,
                repeatableID: gatewayID == nil ? id : nil,
                isRepeated: reading.link.repetition > 0 || reading.link.sharesID,
                contents: contents,
                answer: rules?.answers[row.line],
                sameGift: question?.doubt == .probablyKnown && question?.answer(rules) == .skip ? question : nil,
                isOwnCharge: plan.ownCharges.contains(row.line)
            )
        }

        /// Returns the digest that a row got from an import that read it as Windows-1252, if that is another.
        private func misread(
            _ cells: [String],
            _ day: CalendarDate,
            _ known: [DonorDigest],
            _ event: EventID
        ) -> [DonorDigest] {
            guard let encoding = reader.layout.encoding, encoding != .western else { return [] }
            let western = cells.map { encoding.reread($0, as: .western) }
            guard western != cells, var entry = try? reader.payment(western).entry else { return [] }
            entry.date = day
            return [digest(entry, from: entry.donor?.identity(secrets) ?? .zero, to: event)].filter {
                !known.contains($0)
            }
        }

        private func digest(_ entry: OfflineGiftEntry, from donor: DonorDigest, to event: EventID) -> DonorDigest {
            let text = "\(event) \(entry.date) \(entry.amount) \(entry.reference ?? "")"
            return secrets.donorDigest(of: Array(text.utf8), after: donor)
        }

        /// A row that is only unticked, or of another type, changes nothing: a file may be imported in parts.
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
