package main

import (
	"bytes"
	"encoding/json"
	"net/http"
)

// gateway speaks the protocol of etcd's JSON gateway through Go's standard client. It only puts and gets.
type gateway struct {
	client
	transport *http.Transport
	base      string
}

type keyValue struct {
	Key   []byte `json:"key"`
	Value []byte `json:"value,omitempty"`
	Lease int64  `json:"lease,omitempty"`
}

func newEtcdGateway(address string) client {
	transport := &http.Transport{MaxConnsPerHost: 128, MaxIdleConnsPerHost: 128, DisableCompression: true}
	return gateway{transport: transport, base: "http://" + address + "/v3"}
}

func (g gateway) post(path string, message keyValue) []byte {
	body, err := json.Marshal(message)
	must(err)
	request, err := http.NewRequest("POST", g.base+path, bytes.NewReader(body))
	must(err)
	response, err := g.transport.RoundTrip(request)
	must(err)
	if response.StatusCode != http.StatusOK {
		fail("%s returned %d %s", path, response.StatusCode, read(response))
	}
	return read(response)
}

func (g gateway) put(key, value string, lease int64) {
	g.post("/kv/put", keyValue{[]byte(key), []byte(value), lease})
}

func (g gateway) get(key string) string {
	var response struct{ Kvs []struct{ Value []byte } }
	must(json.Unmarshal(g.post("/kv/range", keyValue{Key: []byte(key)}), &response))
	if len(response.Kvs) == 0 {
		return ""
	}
	return string(response.Kvs[0].Value)
}
