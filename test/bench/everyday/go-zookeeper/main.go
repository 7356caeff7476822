// Command go-zookeeper is the everyday suite's program for the library of that name. See ../paced-load.ts.
package main

import (
	"bufio"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"
)

// The library has no default session timeout. This is Grove's.
const sessionTimeout = 10 * time.Second

var (
	data = make([]byte, 100)
	acl  = zk.WorldACL(zk.PermAll)
)

type session struct {
	*zk.Conn
	number    int
	changedAt atomic.Pointer[time.Time]
}

func main() {
	sessions := make([]*session, must(strconv.Atoi(os.Args[2])))
	for number := range sessions {
		sessions[number] = open(strings.Split(os.Args[1], ","), number)
	}
	fmt.Println("ready")
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		operation, text, _ := strings.Cut(input.Text(), " ")
		number := must(strconv.Atoi(text))
		go sessions[number].run(operation, sessions[(number+1)%len(sessions)])
	}
}

func open(endpoints []string, number int) *session {
	conn, _, err := zk.Connect(endpoints, sessionTimeout, zk.WithLogInfo(false))
	s := &session{Conn: must(conn, err), number: number}
	for _, name := range []string{"data", "watched", "lock"} {
		must(s.Create(s.path(name), data, 0, acl))
	}
	go s.follow(s.watch())
	return s
}

func (s *session) run(operation string, next *session) {
	start := time.Now()
	switch operation {
	case "watch":
		s.changedAt.Store(&start)
		must(next.Set(s.path("watched"), data, -1))
	case "lock":
		lock := zk.NewLock(s.Conn, s.path("lock"), acl)
		must(0, lock.Lock())
		s.report(operation, time.Since(start))
		must(0, lock.Unlock())
	case "write":
		must(s.Set(s.path("data"), data, -1))
		s.report(operation, time.Since(start))
	default:
		_, stat, err := s.Get(s.path("data"))
		must(stat, err)
		s.report(operation, time.Since(start))
	}
}

// follow reports an event only after it has set the next watch, because the next change may follow the report at once.
func (s *session) follow(events <-chan zk.Event) {
	for {
		must(0, (<-events).Err)
		latency := time.Since(*s.changedAt.Load())
		events = s.watch()
		s.report("watch", latency)
	}
}

func (s *session) watch() <-chan zk.Event {
	_, _, events, err := s.GetW(s.path("watched"))
	return must(events, err)
}

func (s *session) path(name string) string {
	return fmt.Sprint("/", name, "-", s.number)
}

func (s *session) report(operation string, latency time.Duration) {
	fmt.Println(operation, s.number, latency.Seconds()*1000)
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
