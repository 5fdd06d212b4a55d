package runner

import (
	"github.com/picklock-dev/picklock/sim/redis"
	"github.com/picklock-dev/picklock/sim/zookeeper"
)

// limitRedis gives a Redis machine that is about to be made the scenario's capacity.
func (r *run) limitRedis(*redis.Options) {}

// limitZooKeeper does the same for ZooKeeper.
func (r *run) limitZooKeeper(*zookeeper.Options) {}

// measureLoad tells the outcome how busy the servers were.
func (r *run) measureLoad(outcome *Outcome) {
	outcome.Requests, outcome.WakeUps = r.recorder.requests, r.recorder.wakeUps
}
