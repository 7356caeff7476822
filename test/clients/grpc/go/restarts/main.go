// Calls Grove with plain grpc-go: round-robin over all replicas, 100 calls in flight, 50% writes,
// no retries and no wait-for-ready. Runs until standard input closes and the minimum number of
// calls is reached, then prints the call count and the failures by status.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/resolver/manual"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protowire"
)

const (
	service     = "/grove.v1.CoordinationService/"
	outstanding = 100
)

// raw is a gRPC codec that passes bytes through unchanged.
type raw struct{}

func (raw) Name() string                        { return "proto" }
func (raw) Marshal(message any) ([]byte, error) { return *message.(*[]byte), nil }
func (raw) Unmarshal(bytes []byte, message any) error {
	*message.(*[]byte) = append([]byte(nil), bytes...)
	return nil
}

// request encodes the path as field 1 and the data as field 2.
func request(path, data string) *[]byte {
	bytes := protowire.AppendString(protowire.AppendTag(nil, 1, protowire.BytesType), path)
	if data != "" {
		bytes = protowire.AppendString(protowire.AppendTag(bytes, 2, protowire.BytesType), data)
	}
	return &bytes
}

func main() {
	callsMin, err := strconv.ParseInt(os.Args[1], 10, 64)
	if err != nil {
		panic(err)
	}
	addresses := []resolver.Address{}
	for endpoint := range strings.SplitSeq(os.Args[2], ",") {
		addresses = append(addresses, resolver.Address{Addr: endpoint})
	}
	replicas := manual.NewBuilderWithScheme("replicas")
	replicas.InitialState(resolver.State{Addresses: addresses})
	connection, err := grpc.NewClient("replicas:///", grpc.WithResolvers(replicas),
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultServiceConfig(`{"loadBalancingConfig": [{"round_robin": {}}]}`),
		grpc.WithDefaultCallOptions(grpc.ForceCodec(raw{})), grpc.WithDisableRetry())
	if err != nil {
		panic(err)
	}
	call := func(method string, message *[]byte, options ...grpc.CallOption) error {
		ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
		defer cancel()
		return connection.Invoke(ctx, service+method, message, new([]byte), options...)
	}

	var stopRequested atomic.Bool
	go func() {
		io.Copy(io.Discard, os.Stdin)
		stopRequested.Store(true)
	}()
	var calls atomic.Int64
	var workers sync.WaitGroup
	var lock sync.Mutex
	failures := map[string]int{}
	pathOf := func(worker int) string { return fmt.Sprintf("/go-%d", worker) }
	for worker := range outstanding {
		if err := call("Create", request(pathOf(worker), "0"), grpc.WaitForReady(true)); err != nil {
			panic(err)
		}
	}
	// Local reads can be stale, so wait until every replica has the last znode.
	for seen := 0; seen < 2*len(addresses); seen++ {
		if call("GetData", request(pathOf(outstanding-1), ""), grpc.WaitForReady(true)) != nil {
			seen = -1
		}
	}
	for worker := range outstanding {
		path := pathOf(worker)
		workers.Go(func() {
			for n := 0; !stopRequested.Load() || calls.Load() < callsMin; n++ {
				var err error
				if n%2 == 0 {
					err = call("SetData", request(path, strconv.Itoa(n)))
				} else {
					err = call("GetData", request(path, ""))
				}
				calls.Add(1)
				if err != nil {
					lock.Lock()
					failures[status.Convert(err).String()]++
					lock.Unlock()
				}
			}
		})
	}
	fmt.Println("calling")
	workers.Wait()
	json.NewEncoder(os.Stdout).Encode(map[string]any{"calls": calls.Load(), "failures": failures})
}
