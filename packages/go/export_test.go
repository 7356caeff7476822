package grove

import (
	"context"
	"testing"
)

// StubLookup replaces the name lookup of the clients that a test creates. The test must not be parallel.
func StubLookup(t *testing.T, stub func(context.Context, string) ([]string, error)) {
	original := lookupHost
	lookupHost = stub
	t.Cleanup(func() { lookupHost = original })
}
