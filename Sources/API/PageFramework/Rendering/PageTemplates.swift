import APISiteServices
import Mustache

/// Renders the pages' Mustache templates (mustache(5)) with Swift values.
///
///     {{name}}                              an escaped value; mandatory for user input
///     {{{picture}}}                         trusted markup, not escaped
///     {{#gifts}}…{{/gifts}}                 for each element; or if the value is present or true
///     {{^gifts}}…{{/gifts}}                 if there is none
///     {{^empty(gifts)}}…{{/empty(gifts)}}   once, if the list is not empty
///     {{>summary}}                          a partial
///     [[Thank you, {{name}}]]               a text to translate; see ``TextCatalogue``
///     …\                                    the line continues on the next one
///
/// A name without a value is looked up in the enclosing contexts, ending with the ``PageFrame``. Use `{{.name}}` for
/// optional values: it searches only the current context.
package enum PageTemplates {
    private static let english = makeLibrary(.english, from: BuiltInFiles.all)
    private static let german = makeLibrary(.german, from: BuiltInFiles.all)
    private static let spanish = makeLibrary(.spanish, from: BuiltInFiles.all)
    private static let french = makeLibrary(.french, from: BuiltInFiles.all)
    /// Runs once, although several languages may be parsed at the same time.
    private static let registration: Void = MustacheContentTypes.register(EscapedText(), named: "PAGE")
    private static let folder = "Templates/"
    private static let fileExtension = ".mustache"

    /// Parses the English templates in the background. It takes so long that a crowd's first requests would queue.
    static let warmUp: Void = { Task.detached { _ = english } }()

    /// Renders a template with `value` as its context. Traps if the template does not exist.
    package static func render(_ name: String, _ value: Any) -> String {
        let library = library(PageLanguage.current)
        guard let text = library.render(TemplateValues.read(value) ?? value, withTemplate: name) else {
            preconditionFailure("there is no template \(name) in any Templates folder of Sources/API")
        }
        return text
    }

    /// The other languages' templates are parsed on first use.
    private static func library(_ language: Language) -> MustacheLibrary {
        if BuiltInFiles.mayChange { return makeLibrary(language, from: BuiltInFiles.current) }
        return switch language {
        case .english: english
        case .german: german
        case .spanish: spanish
        case .french: french
        }
    }

    private static func makeLibrary(_ language: Language, from files: [String: String]) -> MustacheLibrary {
        _ = registration
        let catalogue = TextCatalogue.of(language)
        var templates: [String: MustacheTemplate] = [:]
        for (path, text) in files where path.hasPrefix(folder) && path.hasSuffix(fileExtension) {
            do {
                let name = String(path.dropFirst(folder.count).dropLast(fileExtension.count))
                let source = catalogue.translate(template: normalized(text))
                templates[name] = try MustacheTemplate(string: "{{%CONTENT_TYPE:PAGE}}" + source)
            } catch {
                preconditionFailure("cannot parse template \(path): \(error)")
            }
        }
        return MustacheLibrary(templates: templates)
    }

    /// Strips indentation. Mustache would otherwise indent every line of a partial, including user-written text.
    ///
    /// A line that ends in a backslash is joined to the next, with nothing between them.
    static func normalized(_ text: String) -> String {
        let lines = text.split(separator: "\n").map { $0.drop { $0 == " " } }.filter { !$0.isEmpty }
        return lines.reduce(into: "") { source, line in
            if source.last == "\\" {
                source.removeLast()
            } else if !source.isEmpty {
                source += "\n"
            }
            source += line
        }
    }
}

/// HTML escaping that is also safe in quoted attributes.
///
/// The library's escaping compares grapheme clusters. A quotation mark followed by a combining accent is one cluster
/// that does not equal a quotation mark, yet it ends an attribute in a browser.
struct EscapedText: MustacheContentType {
    func escapeText(_ text: String) -> String { text.htmlEscaped }
}
