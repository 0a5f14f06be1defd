package import APISiteServices

/// Cover images for causes and events. Each combines one of a few scenes with one of a few palettes. The choice is
/// derived from the event id, so it is stable.
///
///     scene-3-rose.svg
package enum CoverImages {
    private static let sceneCount = 5
    private static let paletteNames = ["apricot", "blue", "rose", "gold", "ember", "dusk"]

    /// Each palette runs from the outer sky to the sun, then from the far hills to the near ones.
    static let palettes = [
        "1f4f5c 3a6b70 6f9086 b3ad8c eec08a f6d7a3 fff1cf 4d7f7c 2c5f62 163f46 0d2b32",
        "12293f 1f425d 33607c 5b8399 94adb3 d6cfb8 fff3d8 4f8299 2d5b76 183c55 0c2438",
        "35426c 5b527e 87678c b87f92 e59c8d f4bf97 ffe9c4 7a5f83 523f68 352a4e 1f1a36",
        "1d4f49 3a6b56 6a8b5f a5ab69 dfc774 f3dc97 fff5d2 5d8a64 35684f 1c4a3d 10312b",
        "43243f 672f48 93414d c05c4f e68455 f5ad6b ffe3ad 8c4250 5e2c43 3d1e36 241226",
        "163f4b 1b4853 26565e 4d7a76 c2b384 f2c88e fff1cf 43736f 28585b 143b43 0a252c",
    ]

    /// Returns the file name of an event's image.
    package static func name(of event: EventID) -> String {
        // Hash the id, because its low bits identify where it was generated.
        let number = Int(truncatingIfNeeded: (event.rawValue &* 0x9E37_79B9_7F4A_7C15) >> 40)
        return "scene-\(1 + number % sceneCount)-\(paletteNames[number / sceneCount % (paletteNames.count - 1)]).svg"
    }

    /// Returns the SVG for a file name, or nil if there is no such image.
    static func picture(_ name: String) -> String? {
        let parts = name.dropLast(4).split(separator: "-").map { String($0) }
        guard parts.count == 3, parts[0] == "scene", name.hasSuffix(".svg"),
            let paletteIndex = paletteNames.firstIndex(of: parts[2]),
            let picture = BuiltInFiles.text("Assets/scene-\(parts[1]).svg")
        else { return nil }
        return picture.replacing("<style></style>", with: "<style>\(style(palettes[paletteIndex]))</style>")
    }

    private static func style(_ palette: String) -> String {
        let colours = palette.split(separator: " ")
        let names =
            ["svg{background", ".s1{fill", ".s2{fill", ".s3{fill", ".s4{fill", ".s5{fill", ".s6{fill"]
            + [".h1{fill", ".h2{fill", ".h3{fill", ".h4{fill"]
        return zip(names, colours).map { "\($0):#\($1)}" }.joined()
            + ".window{fill:#ffcf5e}"
            + "@media (prefers-color-scheme:dark){svg{background:#\(colours[10])}.sky{filter:brightness(.72) saturate(1.1)}}"
    }
}
