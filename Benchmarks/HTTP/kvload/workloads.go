package main

import (
	"fmt"
	"math/rand"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	keyCount      = 10_000
	valueBytes    = 256
	writeInterval = 100 * time.Millisecond
)

var filler = strings.Repeat("v", valueBytes)

func keyOf(number int) string { return fmt.Sprintf("k%07d", number) }

func fill() figures {
	leader := connect(0)
	inParallel(keyCount, *clients, func(number int) { leader.put(keyOf(number), filler, 0) })
	return figures{"count": keyCount}
}

func puts() figures { return saturate(func(c client, key string) { c.put(key, filler, 0) }) }

func putsToOneKey() figures { return saturate(func(c client, _ string) { c.put("hot", filler, 0) }) }

func gets() figures {
	return saturate(func(c client, key string) {
		if c.get(key) != filler {
			fail("%s has the wrong value", key)
		}
	})
}

// saturate has each client send one node one request after another, for uniformly chosen keys.
func saturate(request func(c client, key string)) figures {
	all := make([]client, *clients)
	for index := range all {
		if index > 0 && *shared {
			all[index] = all[0]
			continue
		}
		all[index] = connect(*node)
		all[index].get(keyOf(0))
	}
	return repeat(func(index int) { request(all[index], keyOf(rand.Intn(keyCount))) })
}

// repeat has each client repeat a step for the duration. The nodes' earlier work, such as connecting, does not count.
func repeat(step func(index int)) figures {
	latencies := make([][]time.Duration, *clients)
	nodesTimeAtStart = nodesTime()
	began := time.Now()
	inParallel(*clients, *clients, func(index int) {
		for start := time.Now(); start.Sub(began) < *duration; start = time.Now() {
			step(index)
			latencies[index] = append(latencies[index], time.Since(start))
		}
	})
	seconds := time.Since(began).Seconds()
	result := summary(latencies)
	result["rate"] = result["count"] / seconds
	return result
}

// handovers has contenders take and release one lock at the leader.
func handovers() figures {
	// The leases of earlier runs may still exist.
	name := fmt.Sprintf("lock-%d", time.Now().UnixNano())
	locks := make([]sync.Locker, *clients)
	for index := range locks {
		locks[index] = connect(0).mutex(name)
	}
	return repeat(func(index int) {
		locks[index].Lock()
		locks[index].Unlock()
	})
}

// watchers measures the time from sending a write until each watcher has it. The watchers of the one key are spread over
// the nodes. A write that the previous one holds up counts from when it was due. Each must arrive once, in order.
func watchers() figures {
	const warmUp = 5
	writes := warmUp + int(*duration/writeInterval)
	key, origin := fmt.Sprintf("watched-%d", time.Now().UnixNano()), time.Now()
	latencies := make([][]time.Duration, *clients)
	var pending sync.WaitGroup
	pending.Add(*clients)
	inParallel(*clients, 32, func(index int) {
		next := 0
		connect(index).watch(key, func(value string) {
			now, fields := time.Since(origin), strings.SplitN(value, " ", 3)
			if fields[0] != strconv.Itoa(next) {
				fail("watcher %d got write %s instead of %d", index, fields[0], next)
			}
			if sent, _ := strconv.ParseInt(fields[1], 10, 64); next >= warmUp {
				latencies[index] = append(latencies[index], now-time.Duration(sent))
			}
			if next++; next == writes {
				pending.Done()
			}
		})
	})
	writer := connect(0)
	writer.get(key)
	began := time.Now()
	for number := 0; number < writes; number++ {
		sent := began.Add(time.Duration(number) * writeInterval)
		if wait := time.Until(sent); wait > 0 {
			time.Sleep(wait)
			sent = time.Now()
		}
		writer.put(key, fmt.Sprintf("%d %d %s", number, sent.Sub(origin), filler)[:valueBytes], 0)
	}
	await(&pending, "not every watcher got every write")
	return summary(latencies)
}

// hold is a service registry: each client has a watched key, which is attached to a renewed lease. All are kept for the
// duration, which is longer than the TTL. Each watch has its own connection. Four fifths go to the leader, which is
// about what a node with a limit of 20,000 open files admits.
func hold() figures {
	ttl := (*duration * 4 / 5).Round(time.Second)
	var pending sync.WaitGroup
	pending.Add(*clients)
	var ended atomic.Int32
	name := func(index int) string { return "services/" + keyOf(index) }
	inParallel(*clients, 32, func(index int) {
		node := 0
		if index%10 < 2 {
			node = 1 + index%10
		}
		connect(node).watch(name(index), func(value string) {
			if value == "" {
				ended.Add(1)
			} else {
				pending.Done()
			}
		})
	})
	nodes := []client{connect(0), connect(1), connect(2)}
	began := time.Now()
	inParallel(*clients, 64, func(index int) {
		// This spreads the renewals evenly too.
		time.Sleep(time.Until(began.Add(ttl / 3 * time.Duration(index) / time.Duration(*clients))))
		holder := nodes[index%len(nodes)]
		holder.put(name(index), filler, holder.lease(ttl))
	})
	await(&pending, "not every watcher got its key")
	time.Sleep(*duration)
	return figures{"leases": float64(nodes[0].countLeases()), "ended": float64(ended.Load())}
}

func await(group *sync.WaitGroup, otherwise string) {
	timer := time.AfterFunc(30*time.Second, func() { fail("%s", otherwise) })
	group.Wait()
	timer.Stop()
}
