package main

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/clientv3"
)

// These workloads send kube-apiserver's requests, and need -system=etcd, whichever server answers. All but update and
// pause read the keys of fill.
func init() {
	workloads["update"] = updates
	workloads["count"] = counts
	workloads["list"] = pagedLists
	workloads["replay"] = replays
	workloads["pause"] = longestPause
}

var filledKeys = clientv3.WithRange(keyOf(keyCount))

func (e etcd) read(key string, options ...clientv3.OpOption) *clientv3.GetResponse {
	response, err := e.Get(context.Background(), key, options...)
	must(err)
	return response
}

// updates has each client replace its own key, on the condition that it is unchanged.
func updates() figures {
	all, revisions := make([]etcd, *clients), make([]int64, *clients)
	prefix := fmt.Sprintf("updated-%d/", time.Now().UnixNano())
	update := func(index int) {
		key := prefix + keyOf(index)
		response, err := all[index].Txn(context.Background()).
			If(clientv3.Compare(clientv3.ModRevision(key), "=", revisions[index])).
			Then(clientv3.OpPut(key, filler)).Else(clientv3.OpGet(key)).Commit()
		must(err)
		if !response.Succeeded {
			fail("%s has changed", key)
		}
		revisions[index] = response.Header.Revision
	}
	for index := range all {
		if all[index] = all[0]; index == 0 || !*shared {
			all[index] = connect(*node).(etcd)
		}
		update(index)
	}
	return repeat(update)
}

// counts asks for the first key, and so for the number of all.
func counts() figures {
	server := connect(*node).(etcd)
	return afterWrites(server, func() {
		if count := server.read(keyOf(0), filledKeys, clientv3.WithLimit(1)).Count; count != keyCount {
			fail("the count is %d", count)
		}
	})
}

// pagedLists reads all keys at one revision, in pages of 500.
func pagedLists() figures {
	server := connect(*node).(etcd)
	return afterWrites(server, func() {
		page := server.read(keyOf(0), filledKeys, clientv3.WithLimit(500))
		revision, count := page.Header.Revision, len(page.Kvs)
		for page.More {
			next := string(page.Kvs[len(page.Kvs)-1].Key) + "\x00"
			page = server.read(next, filledKeys, clientv3.WithLimit(500), clientv3.WithRev(revision))
			count += len(page.Kvs)
		}
		if count != keyCount {
			fail("the list has %d keys", count)
		}
	})
}

// afterWrites repeats a read for the duration, each time at a new revision, so that no server can repeat its last
// response. The rate leaves out the writes.
func afterWrites(server etcd, step func()) figures {
	var latencies []time.Duration
	var total time.Duration
	for total < *duration {
		server.put("unrelated", filler, 0)
		start := time.Now()
		step()
		latency := time.Since(start)
		latencies, total = append(latencies, latency), total+latency
	}
	result := summary([][]time.Duration{latencies})
	result["rate"] = result["count"] / total.Seconds()
	return result
}

// replays watches the second of two fills from its start, with the previous values.
func replays() figures {
	server := connect(*node).(etcd)
	keys := server.read(keyOf(0), filledKeys, clientv3.WithKeysOnly())
	first := keys.Header.Revision
	for _, key := range keys.Kvs {
		if key.ModRevision < first {
			first = key.ModRevision
		}
	}
	return afterWrites(server, func() {
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()
		responses := server.Watch(ctx, keyOf(0), filledKeys, clientv3.WithRev(first), clientv3.WithPrevKV())
		for count := 0; count < keyCount; {
			response := <-responses
			if len(response.Events) == 0 || response.Events[0].PrevKv == nil {
				fail("the watch lacks an event or a previous value: %v", response.Err())
			}
			count += len(response.Events)
		}
	})
}

// longestPause returns the longest time in which no write was acknowledged, while the caller kills a node. The client
// knows all nodes. It gives up on a write after 100 ms, because etcd holds one for 7 s if it went to the dead leader.
func longestPause() figures {
	connection, err := clientv3.New(clientv3.Config{Endpoints: strings.Split(*endpoints, ",")})
	must(err)
	server, prefix := etcd{connection}, fmt.Sprintf("paused-%d/", time.Now().UnixNano())
	server.read(prefix)
	var lock sync.Mutex
	var longest time.Duration
	acknowledged, last := map[string]bool{}, time.Now()
	repeat(func(index int) {
		time.Sleep(4 * time.Millisecond)
		ctx, cancel := context.WithTimeout(context.Background(), 100*time.Millisecond)
		defer cancel()
		key := fmt.Sprintf("%s%d/%d", prefix, index, time.Now().UnixNano())
		_, err := server.Put(ctx, key, filler)
		lock.Lock()
		defer lock.Unlock()
		if pause := time.Since(last); pause > longest {
			longest = pause
		}
		if err == nil {
			acknowledged[key], last = true, time.Now()
		}
	})
	for _, key := range server.read(prefix, clientv3.WithPrefix(), clientv3.WithKeysOnly()).Kvs {
		delete(acknowledged, string(key.Key))
	}
	return figures{"pause": longest.Seconds() * 1000, "lost": float64(len(acknowledged))}
}
