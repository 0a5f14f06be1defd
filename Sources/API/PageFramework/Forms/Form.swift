package import APIRequestHandling
import APISiteServices
import Mustache

/// A form's field values and validation errors. Forms are validated by the same rules as API request bodies, and report
/// the same messages:
///
///     struct Applicant {
///         @Sendable static func read(_ form: inout Form) -> Self {
///             Self(
///                 name: form.required("name", "Your name", .text(1...200)),
///                 location: form.optional("location", "Where you live", .text(1...200))
///             )
///         }
///     }
///
///     let applicant = try call.read(Applicant.read)
///
/// If validation fails, the page is redisplayed with the input preserved and each error next to its field. In
/// templates:
///
///     {{#form.name}}<div class="field"><label for="name">Your name</label>
///     <input id="name" name="name" value="{{value}}"{{>invalid}}>{{>error}}</div>{{/form.name}}
///
///     {{#form.source.is.card}} checked{{/form.source.is.card}}
package struct Form: Sendable {
    /// A validation error in one field.
    package struct FieldError: Sendable {
        package let name: String
        /// The field's label on the page.
        let label: String
        package let detail: String
        /// The value that somebody else has saved, if the error is a conflict.
        var savedText: String?
    }

    var values: [String: String]
    package internal(set) var faults: [FieldError] = []
    /// A form-level error message, shown above the fields.
    package private(set) var notice: String?
    /// The attempt id: an idempotency key shared by all submissions of this form.
    package var attempt: String { values["attempt"] ?? "" }
    /// See ``Visitor/formToken``.
    package let token: String
    /// The maximum size of a file; nil if the form takes no files.
    var fileBytesLimit: Int?
    /// Nil unless the form edits a shared record. See ``editing(_:)``.
    var baseline: FormBaseline? {
        didSet { values[FormBaseline.field] = baseline?.encoded }
    }
    var mergeRules = MergeRules()

    /// Creates a form, and generates an attempt id unless `values` contains a valid one.
    ///
    /// - Parameter values: The initial field values.
    package init(for visitor: Visitor, _ values: [String: String] = [:]) {
        self.values = values
        baseline = values[FormBaseline.field].map(FormBaseline.init(encoded:))
        token = visitor.formToken
        if !(1...64).contains(attempt.utf8.count) { put(RequestIdentity.minted(), for: "attempt") }
    }

    /// Whether any field other than the attempt id has a value, as when the URL has filled it in.
    package var isPrefilled: Bool { values.keys.contains { $0 != "attempt" } }

    /// Whether the form's CSRF token matches the session that submitted it.
    var hasValidToken: Bool { values["token"] == token }

    // MARK: Reading

    /// Returns a field's value, trimmed and with line endings normalized to LF; nil if it is missing or blank.
    package func text(_ name: String) -> String? {
        guard let value = values[name] else { return nil }
        // By bytes, because replacing characters is slow in a long text.
        let carriageReturn = UInt8(ascii: "\r")
        let lineFeed = UInt8(ascii: "\n")
        var bytes = [UInt8]()
        var previous = UInt8.zero
        for byte in value.utf8 {
            if byte != lineFeed || previous != carriageReturn { bytes.append(byte == carriageReturn ? lineFeed : byte) }
            previous = byte
        }
        let text = String(decoding: bytes, as: UTF8.self).trimmed
        return text.isEmpty ? nil : text
    }

    /// Returns whether a checkbox is checked.
    package func isTicked(_ name: String) -> Bool { values[name] != nil }

    /// Reads a required field. If it is missing or invalid, records an error and returns a placeholder.
    ///
    /// - Parameter label: The field's label on the page.
    package mutating func required<R: Rule>(_ name: String, _ label: String, _ rule: R) -> R.Value {
        guard let value = optional(name, label, rule) else {
            if !faults.contains(where: { $0.name == name }) { refuse(name, label, tr("Please fill this in.")) }
            return rule.placeholder
        }
        return value
    }

    /// Reads an optional field. If it is invalid, records an error and returns nil.
    package mutating func optional<R: Rule>(_ name: String, _ label: String, _ rule: R) -> R.Value? {
        // Passwords are not trimmed: whitespace may be part of them.
        guard let text = rule is PasswordRule ? values[name].flatMap({ $0.isEmpty ? nil : $0 }) : text(name) else {
            return nil
        }
        if rule is IntegerRule, case .otherNumber = rule.input(of: text) {
            refuse(name, label, tr("Must be a whole number."))
            return nil
        }
        var found = ValidationErrors()
        if let value = rule.read(rule.input(of: R.Value.self == Currency.self ? text.uppercased() : text), &found),
            found.isEmpty
        {
            return value
        }
        refuse(name, label, found.all.first.map { Self.sentence($0.detail) } ?? tr("This value is not valid."))
        return nil
    }

    /// Records a validation error for a field. `detail` is a full sentence.
    package mutating func refuse(_ name: String, _ label: String, _ detail: String) {
        faults.append(FieldError(name: name, label: label, detail: detail))
    }

    /// Throws if any field has an error, which redisplays the page.
    package func finish() throws(FormRejection) { if !faults.isEmpty { throw FormRejection(form: self) } }

    // MARK: Display

    /// Sets a field's value unless the form already contains the field.
    package mutating func suggest(_ value: String?, for name: String) {
        if let value, values[name] == nil { values[name] = value }
    }

    /// Sets a field's value, replacing any existing one.
    package mutating func put(_ value: String, for name: String) { values[name] = value }

    /// Returns a copy with a new attempt id. The old id would replay its recorded rejection.
    package func renewed() -> Form {
        var form = self
        form.put(RequestIdentity.minted(), for: "attempt")
        return form
    }

    /// Returns a copy with a new attempt id and the errors from a service's problem.
    package func refused(_ problem: Problem) -> Form {
        var form = renewed()
        for fault in problem.faults {
            guard case .pointer(let pointer) = fault.place else { continue }
            let parts = pointer.split(separator: "/").map { String($0) }
            guard let name = parts.last(where: { Int($0) == nil }) else { continue }
            if name == "attachmentIds" {
                form.refuse(
                    "files",
                    tr("Files"),
                    tr("A file is no longer available. Please untick it and add it again.")
                )
                continue
            }
            let label = CountText.capital(name.hasSuffix("Ids") ? name.dropLast(3) + "s" : name)
            form.refuse(name, ServiceMessages.translation(label) ?? label, Self.sentence(fault.detail))
        }
        if form.faults.isEmpty { form.notice = problem.message }
        return form
    }

    /// Returns a copy with a form-level error message.
    package func withNotice(_ notice: String) -> Form {
        var form = self
        form.notice = notice
        return form
    }

    /// Returns the sorted field names that match a pattern. A trailing `*`, as in `to-*`, matches any suffix.
    package func names(like pattern: String) -> [String] {
        values.keys.filter { Self.name($0, isLike: pattern) }.sorted()
    }

    static func name(_ name: String, isLike pattern: String) -> Bool {
        pattern.hasSuffix("*") ? name.hasPrefix(pattern.dropLast()) : name == pattern
    }

    /// The non-empty fields, for resubmission as hidden inputs. Excludes those that `{{>secrets}}` renders.
    package var hidden: [FormField] {
        names(like: "*").filter { !["token", "attempt"].contains($0) }
            .compactMap { name in text(name).map { FormField(name: name, value: $0, error: nil) } }
    }

    /// Encodes the matching fields as a query string, for example to preserve them across sign-in.
    package func query(_ patterns: [String]) -> String {
        patterns.flatMap { names(like: $0) }
            .compactMap { name in text(name).map { "\(URLText.encoded(name))=\(URLText.encoded($0))" } }
            .joined(separator: "&")
    }

    /// Turns a rule, such as `must be an id`, into a sentence in the page's language.
    package static func sentence(_ rule: String) -> String {
        let sentence = CountText.capital(rule) + (rule.hasSuffix(".") || rule.isEmpty ? "" : ".")
        return ServiceMessages.translation(sentence) ?? sentence
    }
}

/// A rejected form submission. ``PageDispatcher`` catches it and redisplays the page.
package struct FormRejection: Error {
    package let form: Form
    package var status: Int
    /// The value of the `Retry-After` header.
    var retryAfter: String?

    package init(form: Form, status: Int = 422, retryAfter: String? = nil) {
        self.form = form
        self.status = status
        self.retryAfter = retryAfter
    }
}

// MARK: Template access

extension Form: MustacheParent {
    /// Resolves `{{form.attempt}}`, `{{form.token}}` and `{{#form.problem}}`. Any other name is a field.
    func child(named name: String) -> Any? {
        switch name {
        case "attempt": return attempt
        case "token": return token
        case "guestNonce": return guestNonce
        case "tickedFiles": return TemplateValues.read(tickedFiles)
        case "fileLimits": return fileBytesLimit.map(Self.fileLimits)
        case "problem": return faults.isEmpty && notice == nil ? nil : FormProblem(notice: notice, faults: faults)
        default: return field(name)
        }
    }

    package func field(_ name: String) -> FormField {
        let faults = faults.filter { $0.name == name }.map(\.detail)
        let error = faults.isEmpty ? nil : faults.joined(separator: " ")
        return FormField(name: name, value: values[name] ?? "", error: error)
    }
}

/// The error summary above a rejected form.
struct FormProblem: Sendable {
    let headline: String
    let faults: [Form.FieldError]

    init(notice: String?, faults: [Form.FieldError]) {
        let count = [tr("One thing to change"), tr("Two things to change"), tr("Three things to change")]
        headline =
            notice ?? (count.indices.contains(faults.count - 1) ? count[faults.count - 1] : tr("Some things to change"))
        self.faults = faults
    }
}

/// One field of a ``Form`` as a template sees it.
package struct FormField: MustacheParent, Sendable {
    package let name: String
    package let value: String
    package let error: String?

    package init(name: String, value: String, error: String?) {
        self.name = name
        self.value = value
        self.error = error
    }

    func child(named name: String) -> Any? {
        switch name {
        case "name": self.name
        case "value": value
        case "error": error
        case "isTicked": !value.isEmpty
        case "is": FormChoice(value: value)
        default: nil
        }
    }
}

/// Tests a field's value in a template: `{{#form.source.is.card}}`.
struct FormChoice: MustacheParent, Sendable {
    let value: String

    func child(named name: String) -> Any? { value == name }
}
