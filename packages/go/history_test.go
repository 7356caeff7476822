package grove_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"

	"grovekeeper.example/grove"
	"grovekeeper.example/grove/grovetest"
	pb "grovekeeper.example/grove/grovev1"
)

func TestHistoryListsChangesAndReadsThePast(t *testing.T) {
	ctx, client, root := setUp(t)
	history, path := client.History(), root+"/a"
	first := must(client.Create(ctx, path, []byte("1")))
	must(client.Set(ctx, path, []byte("2")))
	expect(t, client.Delete(ctx, path), nil)
	page := must(history.Changes(ctx, path, grove.ChangesOptions{Limit: 2}))
	if c := page.Changes; !page.HasMore || len(c) != 2 || c[0].Type != grove.ChangeDeleted || c[0].After != nil ||
		c[1].Type.String() != "data changed" || string(c[1].Before.Data) != "1" || string(c[1].After.Data) != "2" {
		t.Fatalf("got %+v", page)
	}
	nextPage := must(history.Changes(ctx, path, grove.ChangesOptions{Before: page.Changes[1].Cursor}))
	if nextPage.HasMore || len(nextPage.Changes) != 1 || nextPage.Changes[0].Zxid != first.Stat.Czxid {
		t.Fatalf("got %+v", nextPage)
	}
	if all := must(history.Changes(ctx, path, grove.ChangesOptions{Limit: -1})); all.HasMore || len(all.Changes) != 3 {
		t.Fatalf("got %+v", all)
	}
	then := grove.AtZxid(first.Stat.Czxid)
	if node := must(history.Get(ctx, path, then)); node.Stat != first.Stat || len(node.ACL) != 1 {
		t.Fatalf("got %+v", node)
	}
	if children := must(history.Children(ctx, root, then)); len(children) != 1 || children[0].Path != path {
		t.Fatalf("got %+v", children)
	}
	if diff := must(history.Diff(ctx, root, then, grove.Moment{})); len(diff) != 1 || diff[0].After != nil {
		t.Fatalf("got %+v", diff)
	}
	expect(t, errorOf(history.Get(ctx, path, grove.AtTime(page.Changes[0].Time))), grove.ErrNoNode)
	expect(t, errorOf(history.Subtree(ctx, root, grove.AtTime(time.Now().Add(-time.Hour)))), grove.ErrCompacted)
}

func TestRestoreBringsBackCountersAndReportsChangedZnodes(t *testing.T) {
	ctx, client, root := setUp(t)
	must(client.Create(ctx, root+"/queue", nil))
	must(client.AdvanceSequence(ctx, root+"/queue", 41))
	then := grove.AtZxid(client.Zxid())
	expect(t, client.Delete(ctx, root+"/queue"), nil)
	must(client.Set(ctx, root, []byte("changed")))
	result, err := client.History().Restore(ctx, root, then, grove.RestoreOptions{})
	expect(t, err, grove.ErrIncomplete)
	if errors.Is(err, grove.ErrOutcomeUnknown) {
		t.Fatalf("got %v", err)
	}
	must(client.History().Restore(ctx, root, then, grove.RestoreOptions{AllowPartial: true}))
	if want := []grove.RestoreStep{{Path: root, Action: grove.RestoreKeepChanged, Reason: "data differs"}}; !slices.Equal(result.Unrestored(), want) {
		t.Fatalf("got %+v", result)
	}
	if path := must(client.Create(ctx, root+"/queue/n-", nil, grove.Sequential())).Path; path != root+"/queue/n-0000000041" {
		t.Fatalf("got %s", path)
	}
}

func TestPurgeDeletesTheHistory(t *testing.T) {
	t.Parallel()
	ctx := within(t, time.Minute)
	own := must(grovetest.Launch(ctx, grovetest.Options{}))
	defer own.Stop()
	client := must(grove.Connect(ctx, grove.Config{Endpoints: own.Endpoints}))
	defer client.Close()
	created := must(client.Create(ctx, "/secret", nil)).Stat.Czxid
	if zxid := must(client.History().Purge(ctx)); zxid <= created {
		t.Fatalf("got zxid %d", zxid)
	}
	if info := must(client.History().Info(ctx)); info.Replica != 1 || info.InactiveReason != "" {
		t.Fatalf("got %+v", info)
	}
	expect(t, errorOf(client.History().Get(ctx, "/secret", grove.AtZxid(created))), grove.ErrCompacted)
	_, err := client.History().Changes(ctx, "/secret", grove.ChangesOptions{Since: grove.AtZxid(created)})
	if expect(t, err, grove.ErrCompacted); !strings.Contains(err.Error(), "every reachable replica") || !strings.Contains(err.Error(), "Z (zxid ") {
		t.Fatalf("got %v", err)
	}
}

type scriptedHistory struct {
	pb.UnimplementedHistoryServiceServer
	onWrite func(context.Context) error
}

func (s *scriptedHistory) Restore(_ *pb.RestoreRequest, stream grpc.ServerStreamingServer[pb.RestoreResponse]) error {
	return s.onWrite(stream.Context())
}

func (s *scriptedHistory) PurgeHistory(ctx context.Context, _ *pb.PurgeHistoryRequest) (*pb.PurgeHistoryResponse, error) {
	return nil, s.onWrite(ctx)
}

func TestHistoryFiltersByWriter(t *testing.T) {
	ctx, client, root := setUp(t)
	must(client.Create(ctx, root+"/a", nil))
	for writer, want := range map[string]int{"ip:127.0.0.1": 1, "digest:nobody": 0} {
		if page := must(client.History().Changes(ctx, root+"/a", grove.ChangesOptions{Writer: writer})); len(page.Changes) != want {
			t.Fatalf("%s: got %+v", writer, page)
		}
	}
}

func TestHistoryWriteOutcomes(t *testing.T) {
	for name, test := range map[string]struct {
		// event is what happens after the replica has received the call.
		event   string
		want    error
		unknown bool
	}{
		"canceled":          {"cancel", context.Canceled, true},
		"deadline exceeded": {"hang", context.DeadlineExceeded, true},
		"closed":            {"close", grove.ErrClosed, true},
		"retries exhausted": {"CONNECTIONLOSS", grove.ErrConnectionLoss, true},
		"only throttled":    {"THROTTLEDOP", grove.ErrThrottled, false},
		"refused":           {"COMPACTED", grove.ErrCompacted, false},
	} {
		for _, method := range []string{"Restore", "Purge"} {
			t.Run(method+" "+name, func(t *testing.T) {
				history := &scriptedHistory{}
				client := (&scripted{history: history}).connect(t, grove.Config{RetryTimeout: 500 * time.Millisecond})
				// Only a hang may end at the deadline.
				timeout := time.Minute
				if test.event == "hang" {
					timeout = 1500 * time.Millisecond
				}
				ctx, cancel := context.WithTimeout(t.Context(), timeout)
				defer cancel()
				history.onWrite = func(call context.Context) error {
					switch test.event {
					case "cancel":
						cancel()
					case "close":
						client.Close()
					case "hang":
					default:
						return failure(test.event, 0)
					}
					return hang(call)
				}
				write := func() error {
					if method == "Purge" {
						return errorOf(client.History().Purge(ctx))
					}
					return errorOf(client.History().Restore(ctx, "/a", grove.AtZxid(1), grove.RestoreOptions{}))
				}
				err := write()
				if expect(t, err, test.want); errors.Is(err, grove.ErrOutcomeUnknown) != test.unknown {
					t.Fatalf("got %v", err)
				}
				cancel()
				if err := write(); errors.Is(err, grove.ErrOutcomeUnknown) {
					t.Fatalf("a call that was never sent returned %v", err)
				}
			})
		}
	}
}
