// This target has no code. It depends on `gala` and `galactl`, so that one `swift build --target Programs` compiles both
// in parallel; `--product` accepts only one of them.
