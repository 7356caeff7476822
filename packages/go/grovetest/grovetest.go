// Package grovetest starts a real Grove replica for a test.
//
// It runs the grove command, which it finds through the GROVE_COMMAND environment variable, on the PATH, or in
// node_modules/.bin of the working directory or one of its parents. It requires a POSIX shell.
package grovetest

import (
	"context"
	"errors"
	"testing"

	"grovekeeper.example/grove"
)

// Replica is a cluster of one replica, on free loopback ports, with its data in a temporary directory. The replica exits
// and its data is deleted when it is stopped or the test process ends, even if that process is killed.
type Replica struct {
	// Endpoints is the value for [grove.Config.Endpoints].
	Endpoints []string
	stop      func()
}

// Options configures a replica. The replica ignores the GROVE_* variables of the test's environment.
type Options struct {
	// Settings contains replica settings, keyed by their flag names without the leading dashes, such as
	// "session-timeout-min-ms".
	Settings map[string]string
}

// Connect starts a replica with the default options and returns a client. Both are closed when the test ends.
func Connect(t testing.TB) *grove.Client {
	t.Helper()
	return Start(t, Options{}).Connect(t)
}

// Start starts a replica, and stops it when the test ends. It fails the test if the replica cannot start.
func Start(t testing.TB, options Options) *Replica {
	t.Helper()
	replica, err := Launch(t.Context(), options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(replica.Stop)
	return replica
}

// Launch starts a replica that several tests can share, for example from TestMain. ctx limits the startup. The caller
// should call [Replica.Stop].
func Launch(ctx context.Context, options Options) (*Replica, error) {
	command, err := findCommand()
	if err != nil {
		return nil, err
	}
	// Only the client port is known to be free, and another process can take even that before the replica starts.
	for attempt := 1; ; attempt++ {
		replica, err := startProcess(ctx, command, options.Settings)
		if attempt == 8 || !errors.Is(err, errPortInUse) {
			return replica, err
		}
	}
}

// Connect returns a new client, and closes it when the test ends.
func (r *Replica) Connect(t testing.TB) *grove.Client {
	t.Helper()
	client, err := grove.Connect(t.Context(), grove.Config{Endpoints: r.Endpoints})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	return client
}

// Stop stops the replica and deletes its data. Further calls do nothing.
func (r *Replica) Stop() { r.stop() }
