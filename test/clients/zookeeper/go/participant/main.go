// Reads "acquire ID Lock PATH" and "release ID" from stdin. Prints "held ID" or "failed ID", and
// "released ID".
package main

import (
	"bufio"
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

// hold uses its own session, because only closing the session removes the node of a failed Lock.
func hold(id, path string, release <-chan struct{}) {
	conn, _, err := zk.Connect(strings.Split(os.Args[1], ","), 30*time.Second, zk.WithLogInfo(false))
	if err != nil {
		panic(err)
	}
	if zk.NewLock(conn, path, zk.WorldACL(zk.PermAll)).Lock() == nil {
		fmt.Println("held", id)
	} else {
		fmt.Println("failed", id)
	}
	<-release
	conn.Close()
	fmt.Println("released", id)
}
