package main

import (
	"flag"
	"strconv"
	"strings"
	"syscall"
	"time"
	"unsafe"
)

var processes = flag.String("processes", "", "the nodes' process ids, separated by commas, to report their processor time")

// nodesTimeAtStart is the result of nodesTime when the measurement began.
var nodesTimeAtStart time.Duration

// nodesTime returns the processor time that all nodes have used so far.
func nodesTime() (total time.Duration) {
	for _, text := range strings.FieldsFunc(*processes, func(character rune) bool { return character == ',' }) {
		process, err := strconv.Atoi(text)
		must(err)
		// Linux's id of a process's CPU-time clock, as clock_getcpuclockid returns it.
		clock := ^process<<3 | 2
		var used syscall.Timespec
		_, _, code := syscall.Syscall(syscall.SYS_CLOCK_GETTIME, uintptr(clock), uintptr(unsafe.Pointer(&used)), 0)
		if code != 0 {
			fail("process %d has ended: %v", process, code)
		}
		total += time.Duration(used.Nano())
	}
	return total
}
