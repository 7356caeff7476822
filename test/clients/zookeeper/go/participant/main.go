// Reads "acquire ID Lock PATH" and "release ID" from stdin. Prints "held ID" or "refused ID", and
// "released ID".
package main

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"
)

func main() {
	releases := map[string]chan struct{}{}
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		words := strings.Fields(input.Text())
		if words[0] == "release" {
			close(releases[words[1]])
			continue
		}
		releases[words[1]] = make(chan struct{})
		go hold(words[1], words[3], releases[words[1]])
	}
}

// hold uses its own session, and releases the lock by closing it.
func hold(id, path string, release <-chan struct{}) {
	conn, _, err := zk.Connect(strings.Split(os.Args[1], ","), 30*time.Second, zk.WithLogInfo(false))
	if err != nil {
		panic(err)
	}
	switch err := zk.NewLock(conn, path, zk.WorldACL(zk.PermAll)).Lock(); {
	case err == nil:
		fmt.Println("held", id)
	case errors.Is(err, zk.ErrBadArguments):
		fmt.Println("refused", id)
	default:
		panic(err)
	}
	<-release
	conn.Close()
	fmt.Println("released", id)
}
