package grovetest

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestMissingCommandNamesTheRemedy(t *testing.T) {
	t.Setenv("GROVE_COMMAND", filepath.Join(t.TempDir(), "grove"))
	if _, err := Launch(t.Context(), Options{}); err == nil || !strings.Contains(err.Error(), "npm install") {
		t.Fatalf("got %v", err)
	}
}

func TestInvalidSettingIsReported(t *testing.T) {
	_, err := Launch(t.Context(), Options{Settings: map[string]string{"sessions-max": "many"}})
	if err == nil || !strings.Contains(err.Error(), "many") {
		t.Fatalf("got %v", err)
	}
}

func TestKilledTestLeavesNothingBehind(t *testing.T) {
	if os.Getenv("KILL_AFTER_START") != "" {
		fmt.Println(Start(t, Options{}).Endpoints[0])
		self, _ := os.FindProcess(os.Getpid())
		self.Kill()
		select {}
	}
	temporary := t.TempDir()
	child := exec.Command(os.Args[0], "-test.run", t.Name())
	child.Env = append(os.Environ(), "KILL_AFTER_START=1", "TMPDIR="+temporary)
	output, _ := child.Output()
	endpoint := strings.TrimSpace(string(output))
	if !strings.HasPrefix(endpoint, "127.0.0.1:") {
		t.Fatalf("the child printed %q", output)
	}
	for deadline := time.Now().Add(20 * time.Second); ; time.Sleep(20 * time.Millisecond) {
		left, _ := filepath.Glob(filepath.Join(temporary, "grovetest-*"))
		listener, err := net.Listen("tcp", endpoint)
		if err == nil {
			if listener.Close(); len(left) == 0 {
				return
			}
		}
		if time.Now().After(deadline) {
			t.Fatalf("left behind: %v; port: %v", left, err)
		}
	}
}
