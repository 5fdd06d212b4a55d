package faults

import (
	"strings"

	"github.com/picklock-dev/picklock/sim"
)

// command is what a trigger can call a request.
type command struct {
	name string
	// older is the deprecated command that a SET stands for: clients now send SET NX for SETNX, and SET GET for GETSET.
	older string
}

func commandOf(m *sim.Message) command {
	c := command{name: m.Command()}
	if c.name != "SET" || len(m.Args) < 4 {
		return c
	}
	for _, option := range m.Args[3:] {
		if strings.EqualFold(option, "NX") {
			return command{c.name, "SETNX"}
		} else if strings.EqualFold(option, "GET") {
			c.older = "GETSET"
		}
	}
	return c
}

func (c command) matches(pattern string) bool {
	if c.name == "" {
		return false
	}
	return pattern == AnyCommand || strings.EqualFold(pattern, c.name) || strings.EqualFold(pattern, c.older)
}
