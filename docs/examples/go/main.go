// Leads an election, writes under it and watches those writes with generated stubs, as
// docs/guides/grpc.md describes.
//
// Usage: go run . PROTO_DIRECTORY PATH
package main

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"log"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	_ "google.golang.org/grpc/health" // enables the service config's health checks
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/resolver/manual"
	"grovekeeper.example/grove/grovev1"
)

const deadline = 1500 * time.Millisecond

// loadCredentials reads the files that the GROVE_TLS_* variables name. Without a CA, it selects plaintext.
func loadCredentials() credentials.TransportCredentials {
	caFile := os.Getenv("GROVE_TLS_CA")
	if caFile == "" {
		return insecure.NewCredentials()
	}
	ca, err := os.ReadFile(caFile)
	check(err)
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(ca) {
		log.Fatalf("%s contains no certificate", caFile)
	}
	certificate, err := tls.LoadX509KeyPair(os.Getenv("GROVE_TLS_CERT"), os.Getenv("GROVE_TLS_KEY"))
	check(err)
	return credentials.NewTLS(&tls.Config{RootCAs: roots, Certificates: []tls.Certificate{certificate}})
}

func openChannel(endpoints []string, serviceConfig string) (*grpc.ClientConn, error) {
	var state resolver.State
	for _, endpoint := range endpoints {
		state.Addresses = append(state.Addresses, resolver.Address{Addr: endpoint, ServerName: endpoint})
	}
	replicas := manual.NewBuilderWithScheme("replicas")
	replicas.InitialState(state)
	return grpc.NewClient("replicas:///grove",
		grpc.WithResolvers(replicas),
		grpc.WithTransportCredentials(loadCredentials()),
		grpc.WithDefaultServiceConfig(serviceConfig), // the text of the file
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 5 * time.Second, PermitWithoutStream: true}),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(128<<20)))
}

// connection is a channel that is replaced after a failure. Each goroutine needs its own.
type connection struct {
	open    func() *grpc.ClientConn
	channel *grpc.ClientConn
}

// call repeats attempt, which must always send the same request, and pass the option on to the stub.
func (c *connection) call(attempt func(context.Context, grpc.CallOption) error) error {
	giveUp := time.Now().Add(30 * time.Second)
	for {
		var trailers metadata.MD
		ctx, cancel := context.WithTimeout(context.Background(), deadline)
		err := attempt(ctx, grpc.Trailer(&trailers))
		cancel()
		if err == nil || !c.recover(trailers) || time.Now().After(giveUp) {
			return err
		}
	}
}

// recover prepares the next attempt, or returns false if the error must not be retried.
func (c *connection) recover(trailers metadata.MD) bool {
	delayMs := 100
	if delay := trailers.Get("grove-retry-after-ms"); delay != nil {
		delayMs, _ = strconv.Atoi(delay[0])
	} else if trailers.Get("grove-error") != nil {
		return false
	}
	c.channel.Close()
	time.Sleep(time.Duration(delayMs) * time.Millisecond)
	c.channel = c.open()
	return true
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// hold calls Hold once. It returns the response and the time until which the lock is valid.
func hold(c *connection, request *grovev1.HoldRequest) (response *grovev1.HoldResponse, validUntil time.Time) {
	var sent time.Time
	check(c.call(func(ctx context.Context, trailers grpc.CallOption) (err error) {
		sent = time.Now()
		response, err = grovev1.NewRecipeServiceClient(c.channel).Hold(ctx, request, trailers)
		return err
	}))
	if response.State == grovev1.HoldState_HOLD_STATE_LOST {
		log.Fatalf("the lock is lost: %s", response.Reason)
	}
	request.Token = response.Token
	return response, sent.Add(time.Duration(response.ValidMs) * time.Millisecond)
}

func renew(c *connection, request *grovev1.HoldRequest, validUntil time.Time) {
	for {
		response, extended := hold(c, request)
		if time.Now().Before(validUntil) {
			fmt.Println("renewal")
		} else {
			fmt.Println("lapse")
		}
		validUntil = extended
		time.Sleep(time.Duration(response.NextCallMs) * time.Millisecond)
	}
}

func write(c *connection, path string, lockSessionID int64) {
	for ; ; time.Sleep(100 * time.Millisecond) {
		requestID := make([]byte, 16)
		rand.Read(requestID)
		request := &grovev1.SetDataRequest{Path: path, Call: &grovev1.CallOptions{RequestId: requestID, LockSessionId: lockSessionID}}
		var response *grovev1.SetDataResponse
		check(c.call(func(ctx context.Context, trailers grpc.CallOption) (err error) {
			response, err = grovev1.NewCoordinationServiceClient(c.channel).SetData(ctx, request, trailers)
			return err
		}))
		fmt.Println("write", response.Zxid)
	}
}

func watch(c *connection, path string, started func()) {
	request := &grovev1.WatchRequest{Path: path, BookmarkIntervalMs: 500}
	for {
		var trailers metadata.MD
		ctx, cancel := context.WithCancel(context.Background())
		watchdog := time.AfterFunc(deadline, cancel)
		stream, err := grovev1.NewCoordinationServiceClient(c.channel).Watch(ctx, request, grpc.Trailer(&trailers))
		for err == nil {
			var response *grovev1.WatchResponse
			if response, err = stream.Recv(); err != nil {
				break
			}
			watchdog.Stop()
			for _, event := range response.Events {
				fmt.Println("event", event.Zxid)
			}
			request.StartCursor = response.Cursor
			started()
			watchdog.Reset(deadline)
		}
		watchdog.Stop()
		cancel()
		if !c.recover(trailers) {
			log.Fatal(err)
		}
	}
}

// read relies on the service config and the channel settings alone.
func read(channel *grpc.ClientConn, path string) {
	for ; ; time.Sleep(100 * time.Millisecond) {
		_, err := grovev1.NewCoordinationServiceClient(channel).Exists(context.Background(), &grovev1.ExistsRequest{Path: path})
		check(err)
		fmt.Println("read")
	}
}

func main() {
	if len(os.Args) != 3 || os.Getenv("GROVE_ENDPOINTS") == "" {
		log.Fatal("usage: GROVE_ENDPOINTS=HOST:PORT[,HOST:PORT...] failover PROTO_DIRECTORY PATH")
	}
	endpoints, proto, path := strings.Split(os.Getenv("GROVE_ENDPOINTS"), ","), os.Args[1], os.Args[2]
	name := "service_config.json"
	if len(endpoints) == 1 {
		name = "service_config_one_address.json"
	}
	config, err := os.ReadFile(filepath.Join(proto, "grove", "v1", name))
	check(err)
	open := func() *grpc.ClientConn {
		channel, err := openChannel(endpoints, string(config))
		check(err)
		return channel
	}

	started := make(chan struct{})
	go read(open(), path)
	go watch(&connection{open, open()}, path, sync.OnceFunc(func() { close(started) }))
	<-started
	holder := &connection{open, open()}
	request := &grovev1.HoldRequest{Path: path + "-leader", Id: rand.Text()}
	response, validUntil := hold(holder, request)
	for response.State != grovev1.HoldState_HOLD_STATE_HELD {
		response, validUntil = hold(holder, request)
	}
	go renew(holder, request, validUntil)
	go write(&connection{open, open()}, path, response.SessionId)
	io.Copy(io.Discard, os.Stdin)
}
