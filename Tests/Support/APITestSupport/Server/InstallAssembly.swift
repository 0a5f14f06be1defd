import API

/// Runs when the test executable is loaded. Swift Testing has no set-up for a whole process, and tests of templates or
/// problems need the list although they start no server.
@section(".init_array") @used
private let installAssembly: @convention(c) () -> Void = { Assembly.install(Assembly.all) }
