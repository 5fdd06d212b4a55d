package main

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/plots"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
	"github.com/picklock-dev/picklock/scenarios"
)

// realServers starts Debian's Redis and ZooKeeper on loopback, or skips.
func realServers(tb testing.TB, zooKeeperSettings ...string) plots.AddressFlags {
	tb.Helper()
	network := realserver.NewNetwork(tb)
	zooKeeper := network.ZooKeeper(3*time.Second, append(zooKeeperSettings, "maxSessionTimeout=3600000")...)
	return plots.AddressFlags{Redis: network.Redis().Direct, ZooKeeper: zooKeeper.Direct}
}

// TestRealServersAreLeftAsFound calibrates and sweeps servers that hold other data.
func TestRealServersAreLeftAsFound(t *testing.T) {
	long.ForChange(t)
	servers, folder := realServers(t), t.TempDir()
	client := redis.NewClient(&redis.Options{Addr: servers.Redis})
	defer client.Close()
	conn, _, err := zk.Connect([]string{servers.ZooKeeper}, time.Minute, zk.WithLogInfo(false))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	client.Set(t.Context(), "theirs", 1, 0)

	addresses := []string{"--redis", servers.Redis, "--zookeeper", servers.ZooKeeper}
	if printed, code := run(t, folder, append(addresses, "calibrate", "--budget", "1s")...); code != cli.ExitExpected {
		t.Fatalf("calibrate exits %d\n%s", code, printed)
	}
	p, err := scenarios.LoadProfile(filepath.Join(folder, cli.OutputFolder, plots.ProfileFile))
	if err != nil || p.Redis.Command <= 0 || p.ZooKeeper.Read <= 0 || p.ZooKeeper.Write <= 0 {
		t.Errorf("the profile is %+v, %v", p, err)
	}

	printed, code := run(t, folder, append(addresses, "sweep", "--impl", "redis/pubsub,zk/herd", "--vary", "clients=3",
		"--seeds", "1", "--real-time", "500ms")...)
	if code != cli.ExitExpected || strings.Count(printed, ", real server") != 2 {
		t.Errorf("sweep exits %d\n%s", code, printed)
	}

	keys, err := client.Keys(t.Context(), "*").Result()
	if !slices.Equal(keys, []string{"theirs"}) {
		t.Errorf("Redis has the keys %q, %v", keys, err)
	}
	nodes, _, err := conn.Children("/")
	if !slices.Equal(nodes, []string{"zookeeper"}) {
		t.Errorf("ZooKeeper has the nodes %q, %v", nodes, err)
	}
}
