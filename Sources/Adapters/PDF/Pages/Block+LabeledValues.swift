public struct LabeledValue: Hashable, Sendable {
    let name: DocumentText
    let value: DocumentText
    let more: DocumentText

    /// - Parameter more: A detail shown in smaller type below the value.
    public init(_ name: DocumentText, _ value: DocumentText, more: DocumentText = "") {
        self.name = name
        self.value = value
        self.more = more
    }
}

extension Block {
    /// A list with each value beside its label.
    public static func facts(_ facts: [LabeledValue]) -> Block {
        Block { setter, frame in
            let style = TextStyle(10.5, colour: .soft)
            let names = facts.map { setter.set($0.name, style, width: frame.width / 3) }
            let nameWidth = names.reduce(0) { max($0, $1.width) } + 24
            return list(facts, names, setter, frame, space: 4) { fact in
                ValueLayout(x: nameWidth, isBelow: false, style: .body)
            }
        }
    }

    /// A list with each value in large type below its label.
    public static func largeFacts(_ facts: [LabeledValue]) -> Block {
        Block { setter, frame in
            let names = facts.map { setter.set($0.name, .small, width: frame.width) }
            return list(facts, names, setter, frame, space: 16) { fact in
                ValueLayout(
                    more: TextStyle(10.5, colour: .soft),
                    x: 0,
                    isBelow: true,
                    style: largeStyle(fact.value, setter, frame)
                )
            }
        }
    }

    private struct ValueLayout {
        var more = TextStyle.small
        let x: Double
        let isBelow: Bool
        let style: TextStyle
    }

    /// Returns the largest style in which the value fits on two lines, or else the smallest.
    private static func largeStyle(_ value: DocumentText, _ setter: Typesetter, _ frame: Frame) -> TextStyle {
        let styles = [13, 10.5, 8.5, 7].map { TextStyle($0, isBold: true, lineHeight: 1) }
        return styles.first { setter.set(value, $0, width: frame.width).lineCount <= 2 } ?? styles[styles.count - 1]
    }

    private static func list(
        _ facts: [LabeledValue],
        _ names: [TextLayout],
        _ setter: Typesetter,
        _ frame: Frame,
        space: Double,
        _ layout: (LabeledValue) -> ValueLayout
    ) -> [Strip] {
        let group = StripGroup(.list)
        return zip(facts, names).enumerated().map { number, pair in
            let (fact, name) = pair
            let layout = layout(fact)
            let value = setter.set(fact.value, layout.style, width: frame.width - layout.x)
            let more = fact.more.isEmpty ? nil : setter.set(fact.more, layout.more, width: frame.width - layout.x)
            let top = layout.isBelow ? name.height + 1 : 0
            let height = max(name.height, top + value.height + (more?.height ?? 0))
            return Strip(height: height, space: number == 0 ? 0 : space, group: group) { canvas, y in
                canvas.tagged(.listItem) {
                    canvas.tagged(.label) { name.draw(on: canvas, frame.x, y) }
                    canvas.tagged(.listBody) {
                        value.draw(on: canvas, frame.x + layout.x, y + top)
                        more?.draw(on: canvas, frame.x + layout.x, y + top + value.height)
                    }
                }
            }
        }
    }
}
