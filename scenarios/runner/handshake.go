package runner

import (
	"slices"
	"strings"
)

// greetings are the commands with which client libraries set up a connection to Redis.
var greetings = []string{"HELLO", "AUTH", "SELECT", "CLIENT", "PING", "INFO"}

func isGreeting(request []string) bool {
	return slices.Contains(greetings, strings.ToUpper(request[0]))
}

// grantHandshakes lets a client open its first connection to each server at no cost, whether it does so in its
// constructor or, as go-redis and redis-py do, at its first command. After a restart, every lock pays.
func (r *redises) grantHandshakes(c *client) {
	if !r.run.rules.freeHandshakes || r.run.world.Now() >= 0 {
		return
	}
	for _, machine := range slices.Concat(r.machines, r.shards) {
		for range max(r.run.scenario.IdleConnections, 1) {
			c.process.GrantHandshake(machine.Node(), isGreeting)
		}
	}
}
