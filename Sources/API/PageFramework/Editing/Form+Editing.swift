import APIRequestHandling
import APISiteServices
package import KVStore

/// Forms that edit a record which several people can change. Each field is merged with the ``FormBaseline`` and the
/// stored record:
///
///     changed by the user   changed in the store   result
///     no                    either                 the stored value
///     yes                   no, or in the same way the user's value
///     yes                   in another way         a conflict: nothing is saved, and the page shows both
///
/// A page has one *fill* function, which suggests the stored values exactly as a browser sends them back untouched. The
/// page passes that function to ``editing(_:)`` for display, and to ``PageCall/merging(_:)`` for saving. The template
/// renders `{{>baseline}}` inside the form. Fields that the function does not fill are left alone.
///
/// A browser sends every field, so saving them all would revert what a colleague has saved since the page was opened.
/// Requiring the record's version would only postpone that to the second click, and would refuse a form after unrelated
/// changes. The merge precedes validation, so rules that span fields see the result. The write requires the state that
/// was merged, through a version or a `CommitPrecondition`, and otherwise the merge runs again.
///
/// The baseline has digests, because the shown values would double a long form, and the record's old version may be
/// collected while a page is open. The lines of a text are not merged, because nobody would have read the result, and
/// there are no locks, because people leave pages open. Texts are compared, and not values: if `12.5` is stored as
/// `12.50`, sending that form twice shows a conflict, unless the page uses `read(over:merging:)`.
extension Form {
    /// What a fill function declares besides the values.
    struct MergeRules: Sendable {
        var labels: [String: String] = [:]
        var texts: [String: String] = [:]
        var coupled: [[String]] = []
        var requiresBaseline = false
    }

    // MARK: In a fill function

    /// Sets how a conflict presents a field, instead of by its name and its raw value.
    package mutating func describe(_ name: String, label: String, text: String? = nil) {
        mergeRules.labels[name] = label
        mergeRules.texts[name] = text
    }

    /// Declares fields that depend on each other, such as a time and its zone. If two people have changed different
    /// ones, the user reviews the combination before it is saved. See ``names(like:)`` for patterns.
    package mutating func couple(_ patterns: [String]) { mergeRules.coupled.append(patterns) }

    /// Makes every difference a conflict if the form has no baseline. Otherwise such a form is saved as it was sent.
    package mutating func requireBaseline() { mergeRules.requiresBaseline = true }

    // MARK: Displaying and merging

    /// Whether the user has changed a field. In a merged form, that is whether it differs from the stored value.
    /// Without a baseline, every field counts as changed.
    package func isChanged(_ name: String) -> Bool { baseline?.matches(text(name), in: name) != true }

    /// The sorted names for which ``isChanged(_:)`` is true, including unticked boxes and fields that are not stored.
    package var changedNames: [String] {
        Set(values.keys).union((baseline?.digests ?? [:]).keys).filter(isChanged).sorted()
    }

    /// Returns the form to display: the user's changes, if it was refused, and the stored values in all other fields.
    package func editing(_ fill: (inout Form) -> Void) -> Form {
        var stored = Form(for: .nobody)
        fill(&stored)
        return editing(stored: stored)
    }

    /// Also sends the record's version, for the actions of a page that do not merge, such as a deletion.
    package func editing(version: Timestamp, _ fill: (inout Form) -> Void) -> Form {
        var form = editing(fill)
        form.put("\(version.rawValue)", for: "version")
        return form
    }

    func editing(stored: Form) -> Form {
        var form = self
        let current = FormBaseline(of: stored)
        guard var shown = baseline else {
            for field in stored.hidden { form.suggest(field.value, for: field.name) }
            form.baseline = current
            return form
        }
        // A changed field keeps its baseline, so that the next submission still detects a conflict.
        let changed = mergedNames(stored).filter(isChanged)
        let held = Set(changed).union(coupledNames(with: changed, stored))
        for name in mergedNames(stored) where !held.contains(name) {
            form.values[name] = stored.values[name]
            shown.digests[name] = current.digests[name]
        }
        form.baseline = shown
        return form
    }

    /// Returns the form with the stored value in each field that the user has not changed.
    ///
    /// - Throws: The conflicts. The rejected form is merged too, so sending it again saves the user's values.
    func merged(with stored: Form) throws(FormRejection) -> Form {
        var form = self
        for name in mergedNames(stored) where !isChanged(name) { form.values[name] = stored.values[name] }
        form.baseline = FormBaseline(of: stored)
        let conflicts = conflicts(with: stored)
        if conflicts.isEmpty { return form }
        for name in conflicts { form.faults.append(stored.conflict(in: name)) }
        let notice = tr("Not saved yet. Your entries are below: compare them with these changes, then save")
        throw FormRejection(form: form.renewed().withNotice(notice), status: 409)
    }

    /// The fields that have a stored value or had one, and those coupled with them.
    private func mergedNames(_ stored: Form) -> [String] {
        let coupled = stored.mergeRules.coupled.joined().flatMap { names(like: $0) }
        return Set(stored.hidden.map(\.name)).union((baseline?.digests ?? [:]).keys).union(coupled).sorted()
    }

    private func coupledNames(with names: [String], _ stored: Form) -> Set<String> {
        func isIn(_ patterns: [String], _ name: String) -> Bool { patterns.contains { Self.name(name, isLike: $0) } }
        let patterns = stored.mergeRules.coupled.filter { group in names.contains { isIn(group, $0) } }.flatMap(\.self)
        return Set(mergedNames(stored).filter { isIn(patterns, $0) })
    }

    private func conflicts(with stored: Form) -> [String] {
        let differing = mergedNames(stored).filter { text($0) != stored.text($0) }
        guard let baseline else {
            // Without a baseline, a form with a `version` must not overwrite other people's changes.
            return stored.mergeRules.requiresBaseline || text("version") != nil ? differing : []
        }
        let changed = differing.filter(isChanged)
        let affected = coupledNames(with: changed, stored).union(changed)
        return differing.filter { affected.contains($0) && !baseline.matches(stored.text($0), in: $0) }
    }

    private func conflict(in name: String) -> FieldError {
        let words = name.replacing(#/[A-Z]|\d+/#) { " " + $0.output.lowercased() }
        let saved = mergeRules.texts[name] ?? text(name)
        return FieldError(
            name: name,
            label: mergeRules.labels[name] ?? CountText.capital(words),
            detail: saved == nil ? tr("Someone else has cleared this.") : tr("Someone else has changed this."),
            savedText: saved
        )
    }
}
