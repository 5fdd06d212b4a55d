//go:build linux

package realservers

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"time"

	"github.com/picklock-dev/picklock/examples/libraries/internal/catalog"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

// Times in leases.
const (
	shortWork = 0.2
	longWork  = 2.2
	outage    = 1.5
)

// fault is one case of a column. inject returns when the fault is over, and fails the test if it had no effect.
type fault struct {
	column, name string
	inject       func(*trial)
	only         func(catalog.Row) bool // nil means all rows
}

func onZooKeeper(r catalog.Row) bool { return r.ZooKeeper }
func renewsKey(r catalog.Row) bool   { return !r.ZooKeeper && !r.Expires && !r.NoLease }

var faults = []fault{
	{column: "long-work", name: "holder", inject: (*trial).workLong},
	{column: "crash", name: "holder", inject: (*trial).crash},
	{column: "pause", name: "write", inject: (*trial).pause},
	{column: "slow-request", name: "reply", inject: func(t *trial) { t.delayGrant(outage, shortWork) }},
	{column: "slow-request", name: "before-timeout", inject: func(t *trial) { t.delayGrant(0.25, 0.9) }},
	{column: "slow-request", name: "renewal", inject: (*trial).delayRenewal, only: renewsKey},
	{column: "lost-reply", name: "acquire", inject: func(t *trial) { t.loseAcquireReply(t.claim()) }},
	{column: "lost-reply", name: "list", inject: func(t *trial) { t.loseAcquireReply(zkList) }, only: onZooKeeper},
	{column: "lost-reply", name: "release", inject: (*trial).loseReleaseReply},
	{column: "partition", name: "holder", inject: (*trial).partition},
	{column: "data-loss", name: "newcomer", inject: (*trial).loseData},
}

// Requests. One to ZooKeeper has its operation, the length of its path, and the path.
var (
	anyRequest = regexp.MustCompile(lockName)
	zkChild    = regexp.MustCompile(lockName + "/")
	zkList     = regexp.MustCompile(`(?s)\x00{3}[\x08\x0c]\x00{3}./`)
)

// claim matches the requests that write and delete the client's key or node.
func (t *trial) claim() *regexp.Regexp {
	if t.row.ZooKeeper {
		return zkChild
	}
	return anyRequest
}

// safeWork is long work if the lock can stand that without a fault. Otherwise the result would belong to "long-work".
func (t *trial) safeWork() time.Duration {
	if t.row.Expires {
		return t.leases(0.7)
	}
	return t.leases(longWork)
}

// holdContended returns when the victim holds the lock and the rival waits.
func (t *trial) holdContended() {
	t.within("the victim's acquire", t.victim.enter)
	t.contend(t.rival)
	time.Sleep(500 * time.Millisecond)
	if !t.victim.relies() {
		t.Fatal("the hold has ended before the fault")
	}
}

func (t *trial) finishHold(work time.Duration) { t.contend(t.victim, func() { t.victim.finish(work) }) }

func (t *trial) workLong() {
	t.holdContended()
	t.injected()
	t.finishHold(t.leases(longWork))
	time.Sleep(t.leases(longWork))
}

func (t *trial) crash() {
	t.holdContended()
	t.injected()
	t.victim.kill()
	realserver.Await(t, "the victim to die", t.victim.exited.Load)
}

// pause stops the holder between its last look at the hold and its write.
func (t *trial) pause() {
	t.holdContended()
	arrive, process := t.victim.sendWrite(), t.victim.command.Process
	check(t.T, process.Signal(syscall.SIGSTOP))
	realserver.Await(t, "the victim to stop", func() bool {
		status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", process.Pid))
		return strings.Contains(string(status), "State:\tT")
	})
	t.injected()
	time.Sleep(t.leases(outage))
	check(t.T, process.Signal(syscall.SIGCONT))
	arrive()
	t.finishHold(t.leases(shortWork))
}

func (t *trial) partition() {
	t.holdContended()
	t.network.Partition(t.victim.node)
	t.injected()
	t.finishHold(t.safeWork())
	time.Sleep(t.leases(longWork + shortWork))
	if t.network.Blocked() == 0 {
		t.Fatal("the partition has held back no message")
	}
	t.network.Heal()
}

// disturbReply delays the reply of each server to a request that send causes. Without a delay it loses the reply.
func (t *trial) disturbReply(request *regexp.Regexp, delay time.Duration, send func()) {
	var armed []*realserver.ReplyFault
	for _, gateway := range t.victim.gateways {
		f := &realserver.ReplyFault{Request: request.Match, Delay: delay, Lose: delay == 0}
		gateway.Arm(f)
		armed = append(armed, f)
	}
	t.injected()
	send()
	for _, f := range armed {
		realserver.Await(t, "the reply", f.Injected)
	}
}

func (t *trial) delayGrant(delay, work float64) {
	grant := anyRequest
	if t.row.ZooKeeper {
		grant = zkList
	}
	t.disturbReply(grant, t.leases(delay), func() {
		t.contend(t.victim, func() { t.victim.section(t.leases(work)) })
	})
	t.contend(t.rival)
	time.Sleep(t.leases(delay + work))
}

func (t *trial) delayRenewal() {
	t.holdContended()
	t.disturbReply(anyRequest, t.leases(outage), func() { t.finishHold(t.leases(longWork)) })
	time.Sleep(t.leases(outage))
}

func (t *trial) loseAcquireReply(request *regexp.Regexp) {
	t.disturbReply(request, 0, func() { t.contend(t.victim) })
	t.contend(t.rival)
	time.Sleep(t.leases(shortWork))
}

func (t *trial) loseReleaseReply() {
	t.holdContended()
	t.disturbReply(t.claim(), 0, func() { t.finishHold(0) })
}

// loseData restarts the servers without their data. ZooKeeper then refuses its old clients, so a new one comes too.
func (t *trial) loseData() {
	newcomer := t.newClient()
	for _, s := range t.servers {
		s.mark()
	}
	t.holdContended()
	t.injected()
	t.finishHold(t.safeWork())
	for _, s := range t.servers {
		s.Kill()
		check(t.T, os.RemoveAll(filepath.Join(s.Dir, "version-2"))) // ZooKeeper's; Redis has no persistence here
		s.Start()
	}
	for _, s := range t.servers {
		s.AwaitServing()
		unmarked := s.mark()
		if !unmarked {
			t.Fatal("the server has kept its data")
		}
	}
	t.connect(newcomer)
	t.contend(newcomer)
}
