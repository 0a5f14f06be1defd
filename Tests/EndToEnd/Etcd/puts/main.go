// Command puts sends concurrent puts of one key through one connection of etcd's client, and prints what came of them.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"log"
	"os"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/clientv3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/stats"
)

// connections counts those that gRPC opens.
type connections struct{ atomic.Int64 }

func (c *connections) TagConn(ctx context.Context, _ *stats.ConnTagInfo) context.Context {
	c.Add(1)
	return ctx
}
func (*connections) HandleConn(context.Context, stats.ConnStats)                     {}
func (*connections) TagRPC(ctx context.Context, _ *stats.RPCTagInfo) context.Context { return ctx }
func (*connections) HandleRPC(context.Context, stats.RPCStats)                       {}

func main() {
	endpoint := flag.String("endpoint", "", "the server's URL; the password is in PASSWORD")
	count := flag.Int("puts", 5000, "their total number")
	writers := flag.Int("writers", 5000, "how many are sent at once")
	flag.Parse()
	var opened connections
	client := must(clientv3.New(clientv3.Config{
		Endpoints:   []string{*endpoint},
		Username:    "puts",
		Password:    os.Getenv("PASSWORD"),
		DialTimeout: time.Minute,
		DialOptions: []grpc.DialOption{grpc.WithStatsHandler(&opened)},
	}))
	ctx := context.Background()
	must(client.Get(ctx, "key"))
	before := opened.Load()

	acknowledged := make(chan int64, *count)
	for writer := 0; writer < *writers; writer++ {
		go func(first int) {
			for number := first; number < *count; number += *writers {
				acknowledged <- must(client.Put(ctx, "key", "value")).Header.Revision
			}
		}(writer)
	}
	revisions := map[int64]bool{}
	for number := 0; number < *count; number++ {
		revisions[<-acknowledged] = true
	}
	version := must(client.Get(ctx, "key")).Kvs[0].Version
	result := map[string]any{"version": version, "revisions": len(revisions), "reconnections": opened.Load() - before}
	must(os.Stdout.Write(must(json.Marshal(result))))
}

func must[T any](result T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return result
}
