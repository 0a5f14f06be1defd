// The compiler attributes the structs of libc to whichever of these modules it loads first.
import CoreFoundation
import Glibc

/// How a supervised command gets at the terminal, which only one process group may read at a time.
enum TerminalUse: String {
    /// The command has its own group, in the background.
    case unused
    /// The command has its own group, which gets the terminal and cannot be suspended.
    case handedOver
    /// The command joins galactl's group, because the rest of a pipeline, such as a pager, needs the terminal too.
    case shared

    static let stopSignals = [SIGTSTP, SIGTTIN, SIGTTOU]

    static var current: TerminalUse {
        guard tcgetpgrp(STDIN_FILENO) == getpgrp() else { return .unused }
        return [STDOUT_FILENO, STDERR_FILENO].contains(where: isPipe) ? .shared : .handedOver
    }

    /// Some shells connect a pipeline with sockets.
    private static func isPipe(_ descriptor: Int32) -> Bool {
        var file = stat()
        return fstat(descriptor, &file) == 0 && [S_IFIFO, S_IFSOCK].contains(file.st_mode & S_IFMT)
    }

    /// Returns the terminal to a group, unless a shell has taken it in the meantime.
    static func giveBack(to owner: pid_t, from borrower: pid_t?) {
        let foreground = tcgetpgrp(STDIN_FILENO)
        guard foreground > 1, foreground == borrower || (kill(-foreground, 0) < 0 && errno == ESRCH) else { return }
        tcsetpgrp(STDIN_FILENO, owner)
    }
}
