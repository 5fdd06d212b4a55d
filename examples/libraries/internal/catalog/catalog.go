// Package catalog lists the rows of docs/guides/libraries.md, and installs their libraries.
package catalog

import (
	"fmt"
	"slices"
	"strings"
)

// Language is that of a library.
type Language string

// The languages, as the names of their locks begin.
const (
	Go     Language = "go"
	Python Language = "python"
	Node   Language = "node"
	Java   Language = "java"
)

// Library is a lock library.
type Library struct {
	ID        string // selects it on a command line
	Title     string
	Language  Language
	Package   string // its name in the file that pins its version; empty for picklock's own
	File      string // its adapters in examples/guests/table; empty for Go
	ZooKeeper bool
}

// Row is one way to use a library.
type Row struct {
	Library

	Adapter string
	Use     string // what it switches on
	Servers int    // 0 means one
	// Expires says that a hold ends after one lease although its client is well, and NoLease that it never ends by itself.
	Expires, NoLease bool
	// Hangs says that real processes often get stuck without a fault, so that a trial says nothing about its fault.
	Hangs bool
	// Sentinel says that it finds its primary through Sentinel, which the test on real servers does not start.
	Sentinel bool
}

var (
	redisson    = Library{"redisson", "Redisson", Java, "redisson", "RedissonRows.java", false}
	spring      = Library{"spring", "Spring Integration", Java, "spring-integration-redis", "SpringRows.java", false}
	redisPy     = Library{"redis-py", "redis-py", Python, "redis", "redis_py.py", false}
	redlock4    = Library{"redlock4", "redlock", Node, "redlock", "redlock4.cjs", false}
	redlock5    = Library{"redlock5", "redlock", Node, "redlock5", "redlock5.cjs", false}
	semaphore   = Library{"redis-semaphore", "redis-semaphore", Node, "redis-semaphore", "redis-semaphore.cjs", false}
	redsync     = Library{"redsync", "redsync", Go, "github.com/go-redsync/redsync/v4", "", false}
	bsm         = Library{"bsm", "bsm/redislock", Go, "github.com/bsm/redislock", "", false}
	rueidislock = Library{"rueidislock", "rueidislock", Go, "github.com/redis/rueidis", "", false}
	redisLocker = Library{"redis-locker", "picklock's Redis Locker", Go, "", "", false}
	curator     = Library{"curator", "Curator", Java, "curator-recipes", "CuratorRows.java", true}
	kazoo       = Library{"kazoo", "kazoo", Python, "kazoo", "kazoo_lock.py", true}
	goZooKeeper = Library{"go-zookeeper", "go-zookeeper", Go, "github.com/go-zookeeper/zk", "", true}
	zkLocker    = Library{"zk-locker", "picklock's ZooKeeper Locker", Go, "", "", true}
)

// Rows are in the order of the table.
var Rows = []Row{
	{Library: redisson, Adapter: "Plain"},
	{Library: redisson, Adapter: "Fenced", Use: "tokens"},
	{Library: redisson, Adapter: "Sentinel", Use: "tokens, Sentinel", Sentinel: true},
	{Library: spring, Adapter: "Plain", Expires: true},
	{Library: spring, Adapter: "Renewed", Use: "renewal"},
	{Library: redisPy, Adapter: "Lock", NoLease: true},
	{Library: redisPy, Adapter: "Expiring", Use: "lease", Expires: true},
	{Library: redisPy, Adapter: "Renewed", Use: "lease, renewal"},
	{Library: redlock4, Adapter: "lock", Expires: true},
	{Library: redlock4, Adapter: "lockRenewed", Use: "deadline, renewal, socket timeout"},
	{Library: redlock5, Adapter: "lock", Servers: 3},
	{Library: semaphore, Adapter: "lock"},
	{Library: semaphore, Adapter: "lockListening", Use: "listener, socket timeout"},
	{Library: redsync, Adapter: "TestRedsync", Expires: true},
	{Library: redsync, Adapter: "TestRedsyncRenewed", Use: "deadline, renewal"},
	{Library: redsync, Adapter: "TestRedsyncThree", Use: "deadline, renewal", Servers: 3},
	{Library: bsm, Adapter: "TestBsmRedislock", Expires: true},
	{Library: bsm, Adapter: "TestBsmRedislockRenewed", Use: "deadline, renewal"},
	{Library: rueidislock, Adapter: "TestRueidislock", Hangs: true},
	{Library: redisLocker, Adapter: "TestRedisLocker"},
	{Library: curator, Adapter: "Plain"},
	{Library: curator, Adapter: "Listening", Use: "listener"},
	{Library: kazoo, Adapter: "Lock"},
	{Library: kazoo, Adapter: "Listening", Use: "listener"},
	{Library: goZooKeeper, Adapter: "TestGoZooKeeper"},
	{Library: goZooKeeper, Adapter: "TestGoZooKeeperListening", Use: "listener"},
	{Library: zkLocker, Adapter: "TestZooKeeperLocker"},
}

// Name identifies a row, as in "curator/Listening".
func (r Row) Name() string { return r.ID + "/" + r.Adapter }

// Label is the row's first cell.
func (r Row) Label(version string) string {
	label := strings.TrimSpace(r.Title + " " + version)
	if r.Servers > 1 {
		label += fmt.Sprintf(", %d servers", r.Servers)
	}
	if r.Use != "" {
		label += " + " + r.Use
	}
	return label
}

// Select returns the rows that the words name, by library or by [Row.Name]. No word selects all.
func Select(words []string) ([]Row, error) {
	if len(words) == 0 {
		return Rows, nil
	}
	var names []string
	var selected []Row
	for _, r := range Rows {
		names = append(names, r.Name())
		if slices.ContainsFunc(words, r.matches) {
			selected = append(selected, r)
		}
	}
	for _, word := range words {
		if !slices.ContainsFunc(selected, func(r Row) bool { return r.matches(word) }) {
			return nil, fmt.Errorf("there is no library or row %q; the rows are %s", word, strings.Join(names, ", "))
		}
	}
	return selected, nil
}

func (r Row) matches(word string) bool { return word == r.ID || word == r.Name() }
