// Leads an election, writes under it and watches those writes with generated stubs, as
// docs/guides/grpc.md describes.
//
// Usage: failover HOST:PORT[,HOST:PORT...] PROTO_DIRECTORY PATH. See ../../failover.test.ts for the
// output.
package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"log"
	mathrand "math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	_ "google.golang.org/grpc/health" // enables the service config's health checks
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/resolver/manual"
	"google.golang.org/grpc/status"
	"grovekeeper.example/grove/grovev1"
)

const deadline = 1500 * time.Millisecond

var (
	retryableReasons  = []string{"CONNECTIONLOSS", "OUTCOMEUNKNOWN", "OPERATIONTIMEOUT", "THROTTLEDOP"}
	retryableStatuses = []codes.Code{codes.Unavailable, codes.DeadlineExceeded, codes.Canceled, codes.Unknown, codes.Internal}
)

func openChannel(endpoints []string, serviceConfig string) (*grpc.ClientConn, error) {
	var state resolver.State
	for _, endpoint := range endpoints {
		state.Addresses = append(state.Addresses, resolver.Address{Addr: endpoint, ServerName: endpoint})
	}
	replicas := manual.NewBuilderWithScheme("replicas")
	replicas.InitialState(state)
	return grpc.NewClient("replicas:///grove",
		grpc.WithResolvers(replicas),
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultServiceConfig(serviceConfig), // the text of the file
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 5 * time.Second, PermitWithoutStream: true}),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(128<<20)))
}

// connection is a channel that is replaced after a failure. Each goroutine needs its own.
type connection struct {
	open    func() *grpc.ClientConn
	channel *grpc.ClientConn
}

// call repeats attempt, which must always send the same request.
func (c *connection) call(timeout time.Duration, attempt func(context.Context) error) error {
	giveUp := time.Now().Add(30 * time.Second)
	for failures := 0; ; failures++ {
		ctx, cancel := context.WithTimeout(context.Background(), timeout)
		err := attempt(ctx)
		cancel()
		if err == nil || time.Now().After(giveUp) || !c.recover(err, failures) {
			return err
		}
	}
}

// recover prepares the next attempt, or returns false if the error must not be retried.
func (c *connection) recover(err error, failures int) bool {
	var info *errdetails.ErrorInfo
	var retry *errdetails.RetryInfo
	for _, detail := range status.Convert(err).Details() {
		switch detail := detail.(type) {
		case *errdetails.ErrorInfo:
			info = detail
		case *errdetails.RetryInfo:
			retry = detail
		}
	}
	retryable := slices.Contains(retryableStatuses, status.Code(err))
	if info != nil {
		retryable = slices.Contains(retryableReasons, info.Reason) && info.Metadata["retryable"] != "false"
	}
	if !retryable {
		return false
	}
	if info.GetReason() == "THROTTLEDOP" {
		time.Sleep(retry.GetRetryDelay().AsDuration())
	} else {
		c.channel.Close()
		c.channel = c.open()
	}
	backoff := min(time.Second, 100*time.Millisecond<<min(failures, 4))
	time.Sleep(backoff/2 + mathrand.N(backoff/2))
	return true
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// hold calls Hold once. It returns the response and the time until which the lock is valid.
func hold(c *connection, request *grovev1.HoldRequest, timeout time.Duration) (response *grovev1.HoldResponse, validUntil time.Time) {
	var sent time.Time
	check(c.call(timeout, func(ctx context.Context) (err error) {
		sent = time.Now()
		response, err = grovev1.NewRecipeServiceClient(c.channel).Hold(ctx, request)
		return err
	}))
	if response.State == grovev1.HoldState_HOLD_STATE_LOST {
		log.Fatalf("the lock is lost: %s", response.Reason)
	}
	request.Token = response.Token
	return response, sent.Add(time.Duration(response.ValidMs) * time.Millisecond)
}

func renew(c *connection, request *grovev1.HoldRequest, validUntil time.Time) {
	for ; ; time.Sleep(time.Second) {
		_, extended := hold(c, request, deadline)
		if time.Now().Before(validUntil) {
			fmt.Println("renewal")
		} else {
			fmt.Println("lapse")
		}
		validUntil = extended
	}
}

func write(c *connection, path, lockNode string) {
	for ; ; time.Sleep(100 * time.Millisecond) {
		requestID := make([]byte, 16)
		rand.Read(requestID)
		request := &grovev1.MultiRequest{
			Parts: []*grovev1.MultiPart{
				{Operation: &grovev1.MultiPart_Check{Check: &grovev1.CheckRequest{Path: lockNode}}},
				{Operation: &grovev1.MultiPart_SetData{SetData: &grovev1.SetDataRequest{Path: path}}},
			},
			Call: &grovev1.CallOptions{RequestId: requestID},
		}
		var response *grovev1.MultiResponse
		check(c.call(deadline, func(ctx context.Context) (err error) {
			response, err = grovev1.NewCoordinationServiceClient(c.channel).Multi(ctx, request)
			return err
		}))
		fmt.Println("write", response.Zxid)
	}
}

func watch(c *connection, path string, started func()) {
	request := &grovev1.WatchRequest{Path: path, BookmarkIntervalMs: 500}
	for failures := 0; ; failures++ {
		ctx, cancel := context.WithCancel(context.Background())
		watchdog := time.AfterFunc(deadline, cancel)
		stream, err := grovev1.NewCoordinationServiceClient(c.channel).Watch(ctx, request)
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
			failures = 0
			started()
			watchdog.Reset(deadline)
		}
		watchdog.Stop()
		cancel()
		if !c.recover(err, failures) {
			log.Fatal(err)
		}
	}
}

// read relies on the service config and the channel settings alone.
func read(channel *grpc.ClientConn) {
	for ; ; time.Sleep(100 * time.Millisecond) {
		_, err := grovev1.NewCoordinationServiceClient(channel).Exists(context.Background(), &grovev1.ExistsRequest{Path: "/"})
		check(err)
		fmt.Println("read")
	}
}

func main() {
	endpoints, proto, path := strings.Split(os.Args[1], ","), os.Args[2], os.Args[3]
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
	go read(open())
	go watch(&connection{open, open()}, path, sync.OnceFunc(func() { close(started) }))
	<-started
	holder := &connection{open, open()}
	request := &grovev1.HoldRequest{Path: path + "-leader", Id: rand.Text(), Election: true}
	response, validUntil := hold(holder, request, deadline+time.Second)
	for response.State != grovev1.HoldState_HOLD_STATE_HELD {
		response, validUntil = hold(holder, request, deadline+time.Second)
	}
	go renew(holder, request, validUntil)
	go write(&connection{open, open()}, path, response.Znode)
	io.Copy(io.Discard, os.Stdin)
}
