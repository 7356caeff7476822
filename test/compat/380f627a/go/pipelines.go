// A program written for the Go client of 0.6.0. Never edit it: it must keep compiling, and run unchanged.
//
// Usage: pipelines ENDPOINT. The replica must be empty.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"reflect"
	"time"

	"grovekeeper.example/grove"
)

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	client := must(grove.Connect(ctx, grove.Config{Endpoints: os.Args[1:], SessionTimeout: 20 * time.Second}))
	pipelineOrder(ctx, client.Pipeline())
	fmt.Println("ok pipeline_order")
	pipelineCalls(ctx, client.Pipeline())
	fmt.Println("ok pipeline_calls")
	pipelineErrors(ctx, client.Pipeline())
	fmt.Println("ok pipeline_errors")
	writerFilter(ctx, client)
	fmt.Println("ok writer_filter")
	is(client.Close(), nil)
	is(failure(client.Pipeline().Get(ctx, "/").Wait()), grove.ErrClosed)
	fmt.Println("ok close")
}

func must[T any](value T, err error) T {
	is(err, nil)
	return value
}

func failure[T any](_ T, err error) error { return err }

func is(err, expected error) {
	if !errors.Is(err, expected) {
		panic(fmt.Sprintf("expected the error %v, received %v", expected, err))
	}
}

func equal[T any](actual, expected T) {
	if !reflect.DeepEqual(actual, expected) {
		panic(fmt.Sprintf("expected %v, received %v", expected, actual))
	}
}

func pipelineOrder(ctx context.Context, pipeline grove.Pipeline) {
	var writes []*grove.Pending[grove.PutResult]
	for i := range 100 {
		writes = append(writes, pipeline.Put(ctx, "/progress", fmt.Append(nil, i)))
	}
	read := pipeline.Get(ctx, "/progress")
	for i, write := range writes {
		equal(int(must(write.Wait()).Stat.Version), i)
	}
	equal(string(must(read.Wait()).Data), "99")
}

func pipelineCalls(ctx context.Context, pipeline grove.Pipeline) {
	created := pipeline.Create(ctx, "/app/db", []byte("one"), grove.Parents())
	changed := pipeline.Set(ctx, "/app/db", []byte("two"), grove.IfVersion(0))
	both := pipeline.Multi(ctx, grove.OpCheck("/app/db", grove.IfVersion(1)), grove.OpCreate("/app/name", nil))
	deleted := pipeline.Delete(ctx, "/app/db")
	missing := pipeline.Exists(ctx, "/app/db")
	equal(must(created.Wait()).Path, "/app/db")
	equal(must(changed.Wait()).Version, 1)
	equal(len(must(both.Wait())), 2)
	equal(must(deleted.Wait()), 1)
	equal(must(missing.Wait()), nil)
}

func pipelineErrors(ctx context.Context, pipeline grove.Pipeline) {
	failed := pipeline.Create(ctx, "/none/child", nil)
	later := pipeline.Create(ctx, "/later", nil)
	is(failure(failed.Wait()), grove.ErrNoNode)
	equal(must(later.Wait()).Path, "/later")
}

func writerFilter(ctx context.Context, client *grove.Client) {
	must(client.Put(ctx, "/written", []byte("one")))
	all := must(client.History().Changes(ctx, "/written", grove.ChangesOptions{})).Changes
	equal(len(all), 1)
	for writer, count := range map[string]int{fmt.Sprint(all[0].SessionID): 1, "digest:ann": 0} {
		equal(len(must(client.History().Changes(ctx, "/written", grove.ChangesOptions{Writer: writer})).Changes), count)
	}
}
