package servers

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/faults/faultkind"
	"github.com/picklock-dev/picklock/sim/redis"
)

func TestRedisAnswersWithTheErrorOfTheRow(t *testing.T) {
	for _, row := range faultkind.Table {
		if row.Errors == nil || row.Needs&faultkind.WithCluster != 0 { // this server is no cluster
			continue
		}
		if got := replyUnder(t, row.Name+" redis for 1h"); !strings.HasPrefix(got, "-"+row.Errors[0]+" ") {
			t.Errorf("%s: SET got %q, want %s", row.Name, got, row.Errors[0])
		}
	}
}

// replyUnder returns the reply to a SET at which a fault begins.
func replyUnder(t *testing.T, fault string) string {
	must := func(err error) {
		if err != nil {
			t.Fatalf("%s: %v", fault, err)
		}
	}
	s, err := NewRedis([]string{"client"}, redis.Options{}, nil)
	must(err)
	_, err = s.Inject(fault + " on client before SET")
	must(err)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(err)
	ctx, stop := context.WithCancel(t.Context())
	served := make(chan error, 1)
	go func() { served <- s.Serve(ctx, []net.Listener{listener}) }()
	defer func() { stop(); <-served }()

	c, err := net.Dial("tcp", listener.Addr().String())
	must(err)
	defer c.Close()
	fmt.Fprint(c, "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1\r\nv\r\n")
	reply, err := bufio.NewReader(c).ReadString('\n')
	must(err)
	return reply
}
