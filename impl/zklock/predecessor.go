package zklock

import (
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/impl/zklock/internal/recipe"
)

// numberedName is the name of a node with the own prefix and its number.
type numberedName struct {
	name   string
	number int32
}

// places returns the nodes with the own prefix, the oldest first.
func (t *site) places(names []string) []numberedName {
	var places []numberedName
	for _, name := range names {
		if number, ok := recipe.Sequence(recipe.WithoutID(name, t.name), t.name); ok {
			places = append(places, numberedName{name, number})
		}
	}
	slices.SortFunc(places, func(a, b numberedName) int {
		if recipe.Before(a.number, b.number) {
			return -1
		}
		return 1
	})
	return places
}

// position returns the number of a node with the own prefix, and whether that number gives its place in the queue.
func (t *site) position(name string) (number int32, ordered bool) {
	number, ok := recipe.Sequence(recipe.WithoutID(name, t.name), t.name)
	return number, ok && (recipe.Ordered(number) || t.off(counterTrusted))
}

// numbered reports whether a name of any prefix may end in a number of the server.
func numbered(name string) bool {
	return name != "" && strings.ContainsRune("0123456789", rune(name[len(name)-1]))
}

// isYoungest reports whether the numbers show that no listed node was created after the own one.
func (t *site) isYoungest(names []string, own string) bool {
	number, _ := t.position(own)
	return !slices.ContainsFunc(names, func(name string) bool {
		other, ordered := t.position(name)
		return !ordered || recipe.Before(number, other)
	})
}

// predecessor returns the name of the node that comes just before the own one, "" for none.
//
// Those of the own prefix are compared by number. Where there is none in front, nodes of other prefixes are asked for
// when they were made: their names do not tell where the number begins. So are nodes from the counter's end.
func (a *attempt) predecessor(names []string, own string) (string, error) {
	if a.off(stringOrder) {
		return lastBelow(names, own), nil
	}
	number, ordered := a.position(own)
	last, foreign := "", []string(nil)
	var lastNumber int32
	for _, name := range names {
		if name == own || slices.Contains(a.permanent, name) {
			continue
		}
		n, ok := a.position(name)
		ok = ok && ordered
		switch {
		case !ok && numbered(name):
			foreign = append(foreign, name)
		case ok && recipe.Before(n, number) && (last == "" || recipe.Before(lastNumber, n)):
			last, lastNumber = name, n
		}
	}
	if last != "" || len(foreign) == 0 {
		return last, nil
	}
	slices.Sort(foreign)
	return a.lastForeign(foreign)
}

// lastForeign returns the youngest of the foreign nodes that are older than the own one, "" for none.
func (a *attempt) lastForeign(foreign []string) (last string, err error) {
	if a.czxid == 0 {
		_, stat, err := a.zookeeper.Exists(a.node.path)
		if err != nil {
			return "", err
		}
		a.czxid = stat.Czxid // 0 if it is gone: then the proof finds that out
	}
	var lastZxid int64
	for _, name := range foreign {
		exists, stat, err := a.zookeeper.Exists(a.dir + "/" + name)
		if err != nil {
			return "", err
		}
		if !exists || a.isPermanent(name, stat) {
			continue
		}
		if stat.Czxid < a.czxid && stat.Czxid > lastZxid {
			last, lastZxid = name, stat.Czxid
		}
	}
	return last, nil
}

// lastBelow is the published order.
func lastBelow(names []string, own string) (last string) {
	for _, name := range names {
		if strings.Compare(name, own) < 0 && strings.Compare(name, last) > 0 {
			last = name
		}
	}
	return last
}
