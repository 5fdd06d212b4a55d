package realload

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/alicebob/miniredis/v2"
	miniserver "github.com/alicebob/miniredis/v2/server"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
	"github.com/picklock-dev/picklock/scenarios"
)

func TestCalibratesANodeOfACluster(t *testing.T) {
	long.ForChange(t)
	server := realserver.NewNetwork(t).Redis("unixsocket s", "cluster-enabled yes", "cluster-port 23799")
	socket, client := filepath.Join(server.Dir, "s"), server.Admin
	server.Do("CLUSTER", "ADDSLOTSRANGE", 0, realserver.Slots-1)
	realserver.Await(t, "the Cluster to form", func() bool {
		return strings.Contains(client.ClusterInfo(t.Context()).Val(), "cluster_state:ok")
	})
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
