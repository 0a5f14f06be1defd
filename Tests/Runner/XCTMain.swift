// The entry point of the Makefile's optimized tests. SwiftPM finds it by its name, above the folder of a test target.
// Without it, SwiftPM generates one from an index of all tests, which that build does not write.
import Testing

await Testing.__swiftPMEntryPoint() as Never
