package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"net/url"
	"time"

	"go.etcd.io/etcd/clientv3"
)

// A queueClient has the requests of a work queue, whose jobs are the keys with a prefix.
type queueClient interface {
	client
	// putAll writes the keys in one transaction.
	putAll(keys []string, value string)
	deleteAll(prefix string)
	// take reads the first key, deletes it if it still has that version, and returns it.
	take(prefix string) string
}

// etcd allows 128 operations in a transaction.
const jobsInBatch = 100

var (
	queueName = flag.String("queue", "used", "the name of the queue")
	pastJobs  = flag.Int("jobs", 1_000_000, "jobs that age passes through the queue")
)

func init() {
	workloads["age"] = age
	workloads["queue"] = workQueue
}

// age leaves a deleted key for each past job. They sort before those of workQueue.
func age() figures {
	leader, batches := connect(0).(queueClient), *pastJobs/jobsInBatch
	inParallel(batches, *clients, func(batch int) {
		prefix := fmt.Sprintf("%s/0%07d", *queueName, batch)
		keys := make([]string, jobsInBatch)
		for index := range keys {
			keys[index] = fmt.Sprintf("%s%02d", prefix, index)
		}
		leader.putAll(keys, "job")
		leader.deleteAll(prefix)
	})
	return figures{"count": float64(batches * jobsInBatch)}
}

// workQueue has one client add a job and take the first one, in turn.
func workQueue() figures {
	leader, prefix := connect(0).(queueClient), *queueName+"/"
	return repeat(func(int) {
		key := fmt.Sprint(prefix, time.Now().UnixNano())
		leader.put(key, filler, 0)
		if taken := leader.take(prefix); taken != key {
			fail("the first job is %q instead of %q", taken, key)
		}
	})
}

func (e etcd) putAll(keys []string, value string) {
	var puts []clientv3.Op
	for _, key := range keys {
		puts = append(puts, clientv3.OpPut(key, value))
	}
	_, err := e.Txn(context.Background()).Then(puts...).Commit()
	must(err)
}

func (e etcd) deleteAll(prefix string) {
	_, err := e.Delete(context.Background(), prefix, clientv3.WithPrefix())
	must(err)
}

func (e etcd) take(prefix string) string {
	page, err := e.Get(context.Background(), prefix, clientv3.WithPrefix(), clientv3.WithLimit(1))
	must(err)
	if len(page.Kvs) == 0 {
		return ""
	}
	key := string(page.Kvs[0].Key)
	isUnchanged := clientv3.Compare(clientv3.ModRevision(key), "=", page.Kvs[0].ModRevision)
	deletion, err := e.Txn(context.Background()).If(isUnchanged).Then(clientv3.OpDelete(key)).Commit()
	must(err)
	if !deletion.Succeeded {
		fail("%s has changed", key)
	}
	return key
}

func (g gala) putAll(keys []string, value string) {
	var writes []map[string]any
	for _, key := range keys {
		writes = append(writes, map[string]any{"key": key, "value": []byte(value)})
	}
	body, err := json.Marshal(map[string]any{"writes": writes})
	must(err)
	g.post("/transactions", string(body), &struct{}{})
}

func (g gala) deleteAll(prefix string) { read(g.send("DELETE", "/kv?prefix="+prefix, "")) }

func (g gala) take(prefix string) string {
	for query := ""; ; {
		var page struct {
			Items      []struct{ Key, Version string }
			NextCursor string
		}
		must(json.Unmarshal(read(g.send("GET", "/kv?limit=1&prefix="+prefix+query, "")), &page))
		if len(page.Items) > 0 {
			first := page.Items[0]
			read(g.send("DELETE", "/kv/"+first.Key, "", "If-Match", `"`+first.Version+`"`))
			return first.Key
		}
		if page.NextCursor == "" {
			return ""
		}
		query = "&cursor=" + url.QueryEscape(page.NextCursor)
	}
}
