package backend

import (
	"slices"
	"strings"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl/zklock/internal/recipe"
)

// predecessor is the node that a contender has to wait for.
type predecessor struct {
	name     string // "" if the contender is first
	adjacent bool   // no other node can lie between the two
	nodes    int    // in front of the contender, as far as their numbers show
}

// position returns the number of a node, and whether that gives its place in the queue. It does not for a node with
// another prefix, whose name does not tell where the number begins, nor at the counter's end.
func (b *Backend) position(name string) (number int32, ordered bool) {
	number, ok := recipe.Sequence(recipe.WithoutID(name, b.Prefix), b.Prefix)
	return number, ok && b.ordered(number)
}

// sequential reports whether a name may end in a number of the server, which has at least nine digits.
func sequential(name string) bool { return len(name)-len(strings.TrimRight(name, "0123456789")) >= 9 }

// isYoungest reports whether the numbers show that no listed node was created after the own one.
func (c *contender) isYoungest(names []string) bool {
	own, _ := c.backend.position(c.name())
	return !slices.ContainsFunc(names, func(name string) bool {
		number, ordered := c.backend.position(name)
		return ordered && recipe.Before(own, number) || !ordered && sequential(name)
	})
}

// findPredecessor returns the youngest of the listed nodes that are older than the own one. Numbers decide where they
// can. Only if they show nobody in front are the other nodes asked when they were created.
func (c *contender) findPredecessor(names []string) (predecessor, error) {
	var (
		ahead     predecessor
		highest   int32
		unordered []string
	)
	own, ownOrdered := c.backend.position(c.name())
	for _, name := range names {
		switch number, ordered := c.backend.position(name); {
		case name == c.name() || slices.Contains(c.node.ignored, name):
		case !ordered || !ownOrdered:
			if sequential(name) {
				unordered = append(unordered, name)
			}
		case recipe.Before(number, own):
			ahead.nodes++
			if ahead.name == "" || recipe.Before(highest, number) {
				ahead.name, highest = name, number
			}
		}
	}
	if ahead.adjacent = len(unordered) == 0; ahead.adjacent || ahead.name != "" {
		return ahead, nil
	}
	slices.Sort(unordered)
	return c.findByCreation(unordered)
}

func (c *contender) findByCreation(names []string) (ahead predecessor, err error) {
	var latest int64
	for _, name := range names {
		stat, err := c.client.stat(c.dir + "/" + name)
		switch {
		case err == zk.ErrNoNode:
		case err != nil:
			return predecessor{}, err
		case !c.ignoreIfPersistent(name, stat) && c.isOlder(stat) && stat.Czxid > latest:
			ahead.name, latest = name, stat.Czxid
		}
	}
	return ahead, nil
}

// isOlder reports whether a node was created before the own one. No node that still exists was created between the
// own one and its token.
func (c *contender) isOlder(stat *zk.Stat) bool { return stat.Czxid < c.node.token }

// ignoreIfPersistent reports whether a node belongs to no session, and so to no contender. It remembers such nodes.
func (c *contender) ignoreIfPersistent(name string, stat *zk.Stat) bool {
	if stat.EphemeralOwner == 0 {
		c.node.ignored = append(c.node.ignored, name)
	}
	return stat.EphemeralOwner == 0
}
