package grovetest

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

const (
	startTimeout = 60 * time.Second
	readyPrefix  = "Grove is ready: endpoints "
	// clientPortOffset is the distance from the base port to the client port of replica 1.
	clientPortOffset = 11
	// supervisor runs a command until stdin ends, which also happens if the test process is killed, and then deletes the
	// directory $0. It closes its own output, so that the end of the output shows that the command has exited.
	supervisor = `"$@" & exec >/dev/null 2>&1; trap '' INT HUP TERM; read -r _; kill $!; wait; rm -rf "$0"`
)

var errPortInUse = errors.New("a port is in use")

func findCommand() (string, error) {
	configured := os.Getenv("GROVE_COMMAND")
	command, err := exec.LookPath(cmp.Or(configured, "grove"))
	if err != nil && configured == "" {
		directory, _ := os.Getwd()
		for previous := ""; directory != previous; previous, directory = directory, filepath.Dir(directory) {
			if command, err := exec.LookPath(filepath.Join(directory, "node_modules", ".bin", "grove")); err == nil {
				return command, nil
			}
		}
	}
	if err != nil {
		return "", fmt.Errorf("grovetest: cannot find the grove command (%w); run `npm pack` in a clone of Grove and "+
			"`npm install --global` the result, or set GROVE_COMMAND to the command's path", err)
	}
	return command, nil
}

// startProcess returns after the replica is ready.
func startProcess(ctx context.Context, command string, settings map[string]string) (*Replica, error) {
	port, err := freePort()
	if err != nil {
		return nil, err
	}
	directory, err := os.MkdirTemp("", "grovetest-")
	if err != nil {
		return nil, err
	}
	cmd := exec.Command("/bin/sh", "-c", supervisor, directory, command, "start", "--replicas", "1", "--no-zookeeper",
		"--no-console", "--data", filepath.Join(directory, "data"), "--base-port", strconv.Itoa(port-clientPortOffset))
	cmd.Env = environment(settings)
	lifeline, stdinErr := cmd.StdinPipe()
	output, stdoutErr := cmd.StdoutPipe()
	cmd.Stderr = cmd.Stdout
	if err = errors.Join(stdinErr, stdoutErr); err == nil {
		err = cmd.Start()
	}
	if err != nil {
		os.Remove(directory)
		return nil, fmt.Errorf("grovetest: cannot run %s: %w", command, err)
	}
	stop := sync.OnceFunc(func() { lifeline.Close(); cmd.Wait() })
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	keepRunning := context.AfterFunc(ctx, stop)
	endpoint, log := awaitReady(output)
	if keepRunning() && endpoint != "" {
		go io.Copy(io.Discard, output)
		return &Replica{Endpoints: []string{endpoint}, stop: stop}, nil
	}
	stop()
	cause := cmp.Or(ctx.Err(), errors.New("the command exited"))
	if strings.Contains(log, "in use") || strings.Contains(log, "EADDRINUSE") {
		cause = errPortInUse
	}
	return nil, fmt.Errorf("grovetest: the replica did not start: %w\n%s", cause, log)
}

// awaitReady returns the replica's endpoint or, if the output ends first, that output.
func awaitReady(output io.Reader) (endpoint, log string) {
	var lines []string
	for scanner := bufio.NewScanner(output); scanner.Scan(); {
		if endpoint, ok := strings.CutPrefix(scanner.Text(), readyPrefix); ok {
			return endpoint, ""
		}
		lines = append(lines, scanner.Text())
	}
	return "", strings.Join(lines, "\n")
}

func environment(settings map[string]string) []string {
	variables := slices.DeleteFunc(os.Environ(), func(variable string) bool { return strings.HasPrefix(variable, "GROVE_") })
	for name, value := range settings {
		variables = append(variables, "GROVE_"+strings.ToUpper(strings.ReplaceAll(name, "-", "_"))+"="+value)
	}
	return variables
}

func freePort() (int, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return 0, err
	}
	defer listener.Close()
	return listener.Addr().(*net.TCPAddr).Port, nil
}
