import Raft

/// The seeded choices of one run.
final class Dice {
    private var generator: SeededGenerator

    init(seed: UInt64) { generator = SeededGenerator(seed: seed) }

    func number(in range: ClosedRange<Int>) -> Int { .random(in: range, using: &generator) }

    func oneIn(_ count: Int) -> Bool { number(in: 1...count) == 1 }

    func pick<Choices: Collection>(_ choices: Choices) -> Choices.Element? { choices.randomElement(using: &generator) }

    func shuffled<Element>(_ elements: some Sequence<Element>) -> [Element] { elements.shuffled(using: &generator) }
}
