// Acquires the lock repeatedly. Reports each critical section on standard output and waits for the
// test's reply.
package main

import (
	"bufio"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"grove/recipes/grove"
	"grove/recipes/lock"
)

var input = bufio.NewScanner(os.Stdin)

func say(words ...any) string {
	fmt.Println(words...)
	input.Scan()
	return input.Text()
}

func main() {
	replicas := []grove.RecipeServiceClient{}
	for _, endpoint := range strings.Split(os.Args[1], ",") {
		connection, err := grpc.NewClient(endpoint, grpc.WithTransportCredentials(insecure.NewCredentials()))
		if err != nil {
			panic(err)
		}
		replicas = append(replicas, grove.NewRecipeServiceClient(connection))
	}
	workMs, err := strconv.Atoi(os.Args[3])
	if err != nil {
		panic(err)
	}
	for say("wants") == "go" {
		err := lock.With(replicas, os.Args[2], 0, nil, func(held func() bool, token int64) {
			say("enters", token)
			time.Sleep(time.Duration(workMs) * time.Millisecond)
			if held() {
				say("works", token)
			} else {
				say("late", token)
			}
			say("leaves", token)
		})
		if err != nil {
			panic(err)
		}
	}
}
