// Command delay-proxy forwards TCP connections and delays the data in each direction.
//
// Usage: delay-proxy DELAY LISTEN_HOST TARGET_HOST PORT...
//
// It prints one line once it listens on all ports, and exits when its standard input closes.
package main

import (
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"runtime"
	"syscall"
	"time"
)

type chunk struct {
	data []byte
	due  time.Time
}

func main() {
	if len(os.Args) < 5 {
		log.Fatal("usage: delay-proxy DELAY LISTEN_HOST TARGET_HOST PORT...")
	}
	delay, err := time.ParseDuration(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	// A goroutine that sleeps in the kernel keeps its scheduler slot, so there must be enough slots for all connections.
	runtime.GOMAXPROCS(32)
	for _, port := range os.Args[4:] {
		listener, err := net.Listen("tcp", net.JoinHostPort(os.Args[2], port))
		if err != nil {
			log.Fatal(err)
		}
		go serve(listener, net.JoinHostPort(os.Args[3], port), delay)
	}
	fmt.Println("listening")
	_, _ = io.Copy(io.Discard, os.Stdin)
}

func serve(listener net.Listener, target string, delay time.Duration) {
	for {
		from, err := listener.Accept()
		if err != nil {
			log.Fatal(err)
		}
		to, err := net.Dial("tcp", target)
		if err != nil {
			_ = from.Close()
			continue
		}
		go relay(from, to, delay)
		go relay(to, from, delay)
	}
}

func relay(from, to net.Conn, delay time.Duration) {
	chunks := make(chan chunk, 4096)
	go func() {
		defer close(chunks)
		buffer := make([]byte, 64*1024)
		for {
			n, err := from.Read(buffer)
			if err != nil {
				return
			}
			chunks <- chunk{append([]byte(nil), buffer[:n]...), time.Now().Add(delay)}
		}
	}()
	defer to.Close()
	for next := range chunks {
		// Sleep in the kernel, because Go's timers are accurate only to a millisecond.
		for left := time.Until(next.due); left > 0; left = time.Until(next.due) {
			span := syscall.NsecToTimespec(left.Nanoseconds())
			_ = syscall.Nanosleep(&span, nil)
		}
		if _, err := to.Write(next.data); err != nil {
			_ = from.Close()
		}
	}
}
