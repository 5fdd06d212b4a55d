package realload

import (
	"net"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/alicebob/miniredis/v2"
	miniserver "github.com/alicebob/miniredis/v2/server"
	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
)

func TestCalibratesANodeOfACluster(t *testing.T) {
	long.ForChange(t)
	if _, err := exec.LookPath("redis-server"); err != nil {
		t.Skip("it needs redis-server")
	}
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	_, bus, _ := net.SplitHostPort(free.Addr().String())
	_ = free.Close()
	dir := t.TempDir()
	socket := filepath.Join(dir, "s")
	server := exec.CommandContext(t.Context(), "redis-server", "--port", "0", "--unixsocket", socket, "--dir", dir,
		"--save", "", "--bind", "127.0.0.1", "--cluster-enabled", "yes", "--cluster-port", bus)
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Wait() })
	client := redis.NewClient(&redis.Options{Addr: socket})
	defer client.Close()
	for end := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		client.ClusterAddSlotsRange(t.Context(), 0, 16383) // fails until the server is up, and once it has succeeded
		if info := client.ClusterInfo(t.Context()); strings.Contains(info.Val(), "cluster_state:ok") {
			break
		} else if time.Now().After(end) {
			t.Fatal(info)
		}
	}
	var profile scenarios.Profile
	if err := (Server{scenarios.RedisMachine, socket}).Calibrate(t.Context(), time.Second, &profile); err != nil {
		t.Error(err)
	}
	if keys, err := client.Keys(t.Context(), "*").Result(); len(keys) > 0 || err != nil {
		t.Errorf("it leaves the keys %q, %v", keys, err)
	}
}

func TestFindsASlotOfTheNode(t *testing.T) {
	server := miniredis.RunT(t)
	var tried []string
	server.Server().SetPreHook(func(peer *miniserver.Peer, command string, args ...string) bool {
		if command != "EXISTS" {
			return false
		}
		if tried = append(tried, args[0]); len(tried) < 3 {
			peer.WriteError("MOVED 1 127.0.0.1:1")
		}
		return len(tried) < 3
	})
	opened, err := openRedis(t.Context(), server.Addr(), "name", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer opened.close(t.Context())
	if got := opened.lockName(); got != "{name-2}" {
		t.Errorf("the name is %s", got)
	}
}
