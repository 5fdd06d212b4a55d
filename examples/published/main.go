// Command published runs the two published locks and their repairs on real servers, and counts overlapping holds.
// It exits with 1 if there was an overlap, and with 2 if a lock could not be tested.
// See docs/guides/published-locks.md.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"time"
)

type options struct {
	redis, timeServer, zooKeeper string
	duration, lease, wait, work  time.Duration
	abandon                      bool
}

func main() {
	var o options
	flag.StringVar(&o.redis, "redis", "", "`address` of Redis")
	flag.StringVar(&o.timeServer, "time-server", "", "`address` of \"picklock server time\"; -redis needs it")
	flag.StringVar(&o.zooKeeper, "zookeeper", "", "`address` of ZooKeeper")
	flag.DurationVar(&o.duration, "duration", 5*time.Second, "how long to run each lock")
	flag.DurationVar(&o.lease, "lease", 10*time.Second, "the lease or session timeout")
	flag.DurationVar(&o.wait, "wait", 5*time.Second, "the timeout of an acquire")
	flag.DurationVar(&o.work, "work", 10*time.Millisecond, "the time in the critical section")
	flag.BoolVar(&o.abandon, "abandon", false, "a worker disconnects instead of releasing, and a new one takes its place")
	flag.Parse()
	if err := o.validate(flag.Args()); err != nil {
		exit(err)
	}
	overlapped := false
	for _, lock := range o.locks() {
		counts, err := contend(context.Background(), o, lock)
		if err != nil {
			exit(fmt.Errorf("%s: %w", lock.name, err))
		}
		fmt.Printf("%-22s %d holds, %d re-entries, %d overlaps\n",
			lock.name, counts.holds.Load(), counts.reentries.Load(), counts.overlaps.Load())
		overlapped = overlapped || counts.overlaps.Load() > 0
	}
	if overlapped {
		os.Exit(1)
	}
}

func (o options) validate(arguments []string) error {
	switch {
	case len(arguments) > 0:
		return fmt.Errorf("unexpected argument %q; see -help", arguments[0])
	case o.redis == "" && o.zooKeeper == "":
		return errors.New("give the address of a server with -redis or -zookeeper")
	case (o.redis == "") != (o.timeServer == ""):
		return errors.New(`give -redis and -time-server together; "picklock server time" starts a time server`)
	case min(o.duration, o.lease, o.wait, o.work) <= 0:
		return errors.New("-duration, -lease, -wait and -work must be positive")
	}
	return nil
}

func exit(err error) {
	fmt.Fprintln(os.Stderr, "published:", err)
	os.Exit(2)
}
