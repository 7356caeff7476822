// A service instance that registers itself and runs for leader. Prints the instances and the leader
// whenever they change.
package main

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"grove/recipes/grove"
	"grove/recipes/holders"
	"grove/recipes/lock"
)

func report(replicas []grove.RecipeServiceClient, what, path string, limit int32) {
	before := "none"
	for present := range holders.Of(replicas, path, limit) {
		names := []string{}
		for _, each := range present {
			names = append(names, string(each.Data))
		}
		slices.Sort(names)
		if now := strings.Join(names, " "); now != before {
			fmt.Println(strings.TrimSpace(what + " " + now))
			before = now
		}
	}
}

func main() {
	replicas := []grove.RecipeServiceClient{}
	for _, endpoint := range strings.Split(os.Args[1], ",") {
		connection, err := grpc.NewClient(endpoint, grpc.WithTransportCredentials(insecure.NewCredentials()))
		check(err)
		replicas = append(replicas, grove.NewRecipeServiceClient(connection))
	}
	go report(replicas, "instances", "/service/instances", 0)
	go report(replicas, "leader", "/service/leader", 1)
	name := []byte(os.Args[2])
	go func() {
		for {
			check(lock.With(replicas, "/service/leader", 0, name, func(held func() bool, token int64) {
				for held() {
					time.Sleep(100 * time.Millisecond) // do the leader's work here
				}
			}))
		}
	}()
	check(lock.With(replicas, "/service/instances", grove.HoldKind_HOLD_KIND_INSTANCE, name, func(func() bool, int64) {
		io.Copy(io.Discard, os.Stdin) // run until standard input closes
	}))
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
