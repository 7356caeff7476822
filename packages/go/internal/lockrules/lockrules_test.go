package lockrules_test

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"grovekeeper.example/grove/internal/lockrules"
)

type cases struct {
	Tags []struct {
		Kind        lockrules.Kind
		Naming, Tag string
		Permits     int32
	}
	Names []struct {
		Name string
		Node *lockrules.Node
	}
	Queues []struct {
		Name     string
		Children []string
		Queue    []struct {
			Node string
			lockrules.Position
		}
	}
	ForeignSemaphores []struct {
		Name, Refusal           string
		HasKazooMutex           bool
		Children, Reads, Leases []string
	}
}

func load(t *testing.T) (all cases) {
	if _, err := os.Stat("../../../recipes/src/lock-rules"); err != nil {
		t.Skip("the shared cases exist only in Grove's repository")
	}
	data, err := os.ReadFile("../../../recipes/src/lock-rules/cases.json")
	if err == nil {
		err = json.Unmarshal(data, &all)
	}
	if err != nil || min(len(all.Tags), len(all.Names), len(all.Queues), len(all.ForeignSemaphores)) == 0 {
		t.Fatalf("cannot load the cases: %v", err)
	}
	return all
}

func isRefusalLike(got, part string) bool {
	return (got == "") == (part == "") && strings.Contains(got, part)
}

func TestTags(t *testing.T) {
	for _, c := range load(t).Tags {
		if got := lockrules.Tag(c.Kind, c.Permits, c.Naming == "kazoo"); got != c.Tag {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestNames(t *testing.T) {
	for _, c := range load(t).Names {
		got, ok := lockrules.Parse(c.Name)
		if want := c.Node; ok != (want != nil) || (ok && (got.Kind != want.Kind || got.Permits != want.Permits || got.Sequence != want.Sequence)) {
			t.Errorf("%q: got %+v, want %+v", c.Name, got, want)
		}
	}
}

func TestQueues(t *testing.T) {
	for _, c := range load(t).Queues {
		queue := lockrules.Queue(c.Children)
		if len(queue) != len(c.Queue) {
			t.Fatalf("%s: got %+v", c.Name, queue)
		}
		for i, want := range c.Queue {
			got, ok := lockrules.PositionOf(c.Children, want.Node)
			if !ok || queue[i].Name != want.Node || got.Ahead != want.Ahead || got.Blocker != want.Blocker || !isRefusalLike(got.Refusal, want.Refusal) {
				t.Errorf("%s: got %s at %+v, want %+v", c.Name, queue[i].Name, got, want)
			}
		}
	}
}

func TestForeignSemaphores(t *testing.T) {
	for _, c := range load(t).ForeignSemaphores {
		needsLeases, needsMutex := lockrules.ForeignSemaphoreClues(c.Children)
		refusal := lockrules.ForeignSemaphoreRefusal(c.Leases, c.HasKazooMutex)
		if needsLeases != slices.Contains(c.Reads, "leases") || needsMutex != slices.Contains(c.Reads, "hasKazooMutex") || !isRefusalLike(refusal, c.Refusal) {
			t.Errorf("%s: got %v, %v, %q", c.Name, needsLeases, needsMutex, refusal)
		}
	}
}
