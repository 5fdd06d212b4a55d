package zookeeper_test

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"hash/adler32"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

// realServer is a ZooKeeper process as a target.
type realServer struct{ *realserver.ZooKeeper }

// realTick is the tick of both servers in milliseconds: a session's time-out lies between 2 and 20 of them.
const realTick = 500

// startReal starts the ZooKeeper that this package is compared with. Nodes that expire by themselves are left alone for
// sweep, so that a script decides whether that happens while it runs.
func startReal(t *testing.T, sweep time.Duration) *realServer {
	t.Helper()
	long.ForChange(t)
	long.SkipUnderRace(t)
	return &realServer{realserver.NewNetwork(t).ZooKeeper(realTick*time.Millisecond, realSettings(sweep)...)}
}

func realSettings(sweep time.Duration) []string {
	return []string{
		"4lw.commands.whitelist=ruok,srvr,stat,isro", "-Xmx512m", "-Dzookeeper.extendedTypesEnabled=true",
		"-Dzookeeper.digest.enabled=false", fmt.Sprint("-Dznode.container.checkIntervalMs=", sweep.Milliseconds()),
	}
}

func (s *realServer) start() {
	s.Start()
	s.AwaitServing()
}

func (s *realServer) dial() (net.Conn, error) { return net.Dial("tcp", s.Direct) }

// setCounter changes the counter behind a node's sequential children in the server's data, while the server is down. A
// server that starts writes a snapshot of everything; the changed one is what it reads when it starts again.
func (s *realServer) setCounter(path string, n int32) error {
	s.restart()
	s.Kill()
	snapshots, err := filepath.Glob(filepath.Join(s.Dir, "version-2", "snapshot.*"))
	if err != nil || len(snapshots) == 0 {
		return fmt.Errorf("no snapshot in %s", s.Dir)
	}
	newest := slices.MaxFunc(snapshots, func(a, b string) int { return cmp.Compare(snapshotZxid(a), snapshotZxid(b)) })
	data, err := os.ReadFile(newest)
	if err != nil {
		return err
	}
	changed := presetCounter(data, path, n)
	if err := os.WriteFile(newest, data, 0o600); err != nil {
		return err
	}
	s.start()
	if !changed {
		return fmt.Errorf("%s: no such node", path)
	}
	return nil
}

// snapshotZxid is the last transaction in a snapshot, which is in its name.
func snapshotZxid(name string) uint64 {
	zxid, _ := strconv.ParseUint(strings.TrimPrefix(filepath.Ext(name), "."), 16, 64)
	return zxid
}

// presetCounter changes a snapshot. A node stands in it as its path, its data, the number of its access list, four
// times of eight bytes, its version and then its counter. The file ends with a checksum and the path of the root.
func presetCounter(snapshot []byte, path string, n int32) bool {
	const end = 8 + 4 + 1
	key := append(binary.BigEndian.AppendUint32(nil, uint32(len(path))), path...)
	at := bytes.Index(snapshot, key)
	if at < 0 {
		return false
	}
	at += len(key)
	at += 4 + max(int(int32(binary.BigEndian.Uint32(snapshot[at:]))), 0)
	at += 8 + 4*8 + 4
	binary.BigEndian.PutUint32(snapshot[at:], uint32(n))
	body := len(snapshot) - end
	binary.BigEndian.PutUint64(snapshot[body:], uint64(adler32.Checksum(snapshot[:body])))
	return true
}

// restart kills the process, as a crash would, and starts it again on the same data.
func (s *realServer) restart() {
	s.Kill()
	s.start()
}
