package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strconv"

	"grovekeeper.example/grove"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx, []byte("web-1:8080")); err != nil && !errors.Is(err, context.Canceled) {
		log.Fatal(err)
	}
}

func run(ctx context.Context, address []byte) error {
	client, err := grove.Connect(ctx, grove.Config{}) // reads GROVE_ENDPOINTS
	if err != nil {
		return err
	}
	defer client.Close() // also ends the registration, the discovery and the cache
	if _, err := client.Register(ctx, "/services/web", address); err != nil {
		return err
	}
	peers, err := client.Discover(ctx, "/services/web")
	if err != nil {
		return err
	}
	report := func(change grove.Change) { fmt.Printf("config %s: %s\n", change.Path, change.Data) }
	if _, err := client.Cache(ctx, "/config", grove.OnChange(report)); err != nil {
		return err
	}
	return client.Lead(ctx, "/leaders/web", address, func(ctx context.Context, _ *grove.Lock) error {
		fmt.Println("leading; instances:", len(peers.Instances()))
		err := client.WithLock(ctx, "/locks/report", func(ctx context.Context, lock *grove.Lock) error {
			fmt.Println("writing the report with fencing token", lock.Token())
			_, err := client.Update(ctx, "/reports", increment)
			return err
		})
		if err == nil {
			<-ctx.Done() // lead until Ctrl-C or the loss of the leadership
		}
		return err
	})
}

func increment(current []byte) ([]byte, error) {
	if current == nil {
		return []byte("1"), nil
	}
	count, err := strconv.Atoi(string(current))
	return []byte(strconv.Itoa(count + 1)), err
}
