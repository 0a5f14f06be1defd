// Command kvload runs one workload against Gala or etcd, and prints its figures as a JSON object.
// ../namespaces.py builds and runs it, also for ../keyvalue.py and ../etcd_gateway.py.
//
// Each workload is written once, against the interface client, so both systems get the same keys, values, connections
// and schedule. A failed request ends the run with exit code 1, and so does a broken guarantee.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"runtime/debug"
	"sort"
	"strings"
	"sync"
	"time"
)

// A client has its own connection to one node. Gala's opens more for concurrent requests.
type client interface {
	// put attaches the key to the lease, unless that is zero.
	put(key, value string, lease int64)
	get(key string) string
	// watch returns once the watch is established, and then passes each value to deliver, in order.
	watch(key string, deliver func(value string))
	// lease grants a lease, and renews it after each third of its TTL.
	lease(ttl time.Duration) int64
	// mutex returns a lock that has a lease of its own.
	mutex(name string) sync.Locker
	countLeases() int
}

type figures map[string]float64

var (
	system    = flag.String("system", "", "gala, etcd, or gateway for the JSON gateway of either")
	endpoints = flag.String("endpoints", "", "host:port of the nodes, the leader first")
	root      = flag.String("root", "", "Gala's path above /kv; the bearer token is in GALA_TOKEN")
	clients   = flag.Int("clients", 64, "writers, readers, watchers or contenders")
	shared    = flag.Bool("shared", false, "writers and readers share one connection to etcd")
	node      = flag.Int("node", 0, "the endpoint that writers and readers use; 0 is the leader")
	duration  = flag.Duration("duration", 2*time.Second, "of the measurement")
)

var systems = map[string]func(address string) client{"gala": newGala, "etcd": newEtcd, "gateway": newEtcdGateway}

var workloads = map[string]func() figures{
	"fill": fill, "put": puts, "hot": putsToOneKey, "get": gets, "watch": watchers, "lock": handovers, "hold": hold,
}

func main() {
	flag.Parse()
	workload := workloads[flag.Arg(0)]
	if workload == nil || *endpoints == "" || systems[*system] == nil {
		fail("usage: kvload -system gala|etcd|gateway -endpoints LIST [options] fill|put|hot|get|age|queue|watch|lock|hold")
	}
	// The nodes need the processor more than this program needs a small heap.
	debug.SetGCPercent(400)
	nodesTimeAtStart = nodesTime()
	result := workload()
	result["nodes"] = float64((nodesTime() - nodesTimeAtStart).Microseconds())
	must(json.NewEncoder(os.Stdout).Encode(result))
}

// connect returns a client of a node; node 0 is the leader.
func connect(node int) client {
	nodes := strings.Split(*endpoints, ",")
	return systems[*system](nodes[node%len(nodes)])
}

// inParallel calls body for 0 to count-1 on so many goroutines, and waits for them.
func inParallel(count, workers int, body func(index int)) {
	var group sync.WaitGroup
	for worker := 0; worker < workers; worker++ {
		group.Add(1)
		go func(first int) {
			defer group.Done()
			for index := first; index < count; index += workers {
				body(index)
			}
		}(worker)
	}
	group.Wait()
}

// summary returns the number and the percentiles, in milliseconds, of all clients' latencies.
func summary(ofClients [][]time.Duration) figures {
	var all []time.Duration
	for _, latencies := range ofClients {
		all = append(all, latencies...)
	}
	if len(all) == 0 {
		fail("nothing was measured")
	}
	sort.Slice(all, func(a, b int) bool { return all[a] < all[b] })
	percentile := func(percent int) float64 { return all[(len(all)*percent+99)/100-1].Seconds() * 1000 }
	return figures{"count": float64(len(all)), "p50": percentile(50), "p99": percentile(99)}
}

func must(err error) {
	if err != nil {
		fail("%v", err)
	}
}

func fail(format string, arguments ...any) {
	fmt.Fprintf(os.Stderr, format+"\n", arguments...)
	os.Exit(1)
}
