package queue

import (
	"context"
	"errors"
	"net"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

func connect(t *testing.T, address string) *Lock {
	const timeout = 30 * time.Second
	conn, _, err := zk.Connect([]string{address}, timeout, zk.WithLogInfo(false))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(conn.Close)
	return &Lock{Conn: conn, Dir: "/locks/job", Timeout: timeout, Closed: t.Context().Done()}
}

func TestAcquireEndsWithItsContextOnASilentServer(t *testing.T) {
	silent, err := net.Listen("tcp", "127.0.0.1:0") // the kernel accepts the connection
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = silent.Close() }()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
	defer cancel()
	if _, err := connect(t, silent.Addr().String()).Acquire(ctx); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("got %v", err)
	}
}

func TestDirBelowAReadOnlyParent(t *testing.T) {
	long.ForRelease(t)
	l := connect(t, realserver.NewNetwork(t).ZooKeeper(2*time.Second).Direct)
	_, errParent := l.Conn.Create("/locks", nil, 0, zk.WorldACL(zk.PermAll))
	_, errDir := l.Conn.Create(l.Dir, nil, 0, zk.WorldACL(zk.PermAll))
	_, errACL := l.Conn.SetACL("/locks", zk.WorldACL(zk.PermRead), -1)
	if err := errors.Join(errParent, errDir, errACL); err != nil {
		t.Fatal(err)
	}
	hold, err := l.Acquire(t.Context())
	if err == nil {
		err = hold.Release()
	}
	if err != nil {
		t.Error(err)
	}
}
