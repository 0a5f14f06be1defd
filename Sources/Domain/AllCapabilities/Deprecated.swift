// Names from earlier releases.

@available(*, deprecated, renamed: "DocumentContents")
public typealias PaperFacts = DocumentContents
