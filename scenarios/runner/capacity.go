package runner

import (
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
	"github.com/picklock-dev/picklock/sim/redis"
	"github.com/picklock-dev/picklock/sim/zookeeper"
)

var scriptCommands = []string{"EVAL", "EVALSHA", "EVAL_RO", "EVALSHA_RO", "FCALL", "FCALL_RO"}

// limitRedis gives a Redis machine that is about to be made the scenario's capacity.
func (r *run) limitRedis(options *redis.Options) {
	if !r.scenario.Profile.Covers(scenarios.RedisMachine) {
		return
	}
	times, processor, record := r.scenario.Profile.Redis, &sim.Processor{}, options.OnCommand
	options.Processor = processor
	options.OnCommand = func(e redis.Executed) {
		cost := times.Call
		if !e.Nested {
			cost = times.Command + times.Kilobyte*time.Duration(len(e.Raw))/1000
		}
		if slices.ContainsFunc(scriptCommands, func(name string) bool { return strings.EqualFold(name, e.Args[0]) }) {
			cost += times.Script
		}
		processor.Spend(cost + times.Subscriber*time.Duration(e.Woken))
		record(e)
	}
}

// limitZooKeeper does the same for ZooKeeper.
func (r *run) limitZooKeeper(options *zookeeper.Options) {
	if !r.scenario.Profile.Covers(scenarios.ZooKeeperMachine) {
		return
	}
	times, processor, record := r.scenario.Profile.ZooKeeper, &sim.Processor{}, options.OnRequest
	options.Processor = processor
	options.OnRequest = func(e zookeeper.Executed) {
		cost := times.Read
		if e.Logged() {
			cost = times.Write
			processor.Flush(times.Sync)
		}
		processor.Spend(cost + times.Child*time.Duration(e.Listed()) + times.Watch*time.Duration(len(e.Fired)))
		record(e)
	}
}

// measureLoad tells the outcome how busy the servers were.
func (r *run) measureLoad(outcome *Outcome) {
	outcome.Requests, outcome.WakeUps = r.recorder.requests, r.recorder.wakeUps
	if r.recorder.nodeRequests != nil {
		outcome.Requests = r.recorder.nodeRequests
	}
	if r.recorder.skips != nil {
		outcome.Skipped = r.recorder.skips.skipped
	}
	if r.world == nil {
		return
	}
	for _, node := range r.world.Nodes() {
		if p := node.Processor(); p != nil {
			outcome.Busy = append(outcome.Busy, p.Busy())
		}
	}
}
