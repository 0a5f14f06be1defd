// Preloaded into a node, this skips its waits for the disk. The node's timers allocate while a write waits, so a slow disk
// would add to the count of every write.

int fsync(int file) { return 0; }

int fdatasync(int file) { return 0; }
