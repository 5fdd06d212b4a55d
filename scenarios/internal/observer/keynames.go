package observer

import (
	"slices"

	"github.com/picklock-dev/picklock/sim/redis"
)

// keyNames says what the evidence calls the keys of Redis.
type keyNames struct {
	byStored map[string]string   // by redis.Key.Name
	byPlain  map[string][]string // by the name in requests and in the history
}

// name is the one that requests use. Only a namesake in a second database gets that as a prefix.
func (n *keyNames) name(m *redis.Machine, stored string) string {
	if name, known := n.byStored[stored]; known {
		return name
	} else if n.byStored == nil {
		n.byStored, n.byPlain = map[string]string{}, map[string][]string{}
	}
	plain := m.PlainName(stored)
	name := text(plain)
	if taken := n.byPlain[plain] != nil; taken && plain == stored {
		name = "db0:" + name
	} else if taken {
		name = text(stored)
	}
	n.byStored[stored], n.byPlain[plain] = name, append(n.byPlain[plain], name)
	return name
}

// qualified is for evidence.Log.Qualified.
func (n *keyNames) qualified() map[string]string {
	all := map[string]string{}
	for stored, name := range n.byStored { // order-free: fills a map
		if name != text(stored) {
			all[name] = text(stored)
		}
	}
	if len(all) == 0 {
		return nil
	}
	return all
}

// KeyNames lists what the evidence calls some keys of the history. It is nil if that is the same.
func (o *Observer) KeyNames(keys []string) (names []string) {
	for _, key := range keys {
		if names = append(names, o.keys.byPlain[key]...); o.keys.byPlain[key] == nil {
			names = append(names, text(key))
		}
	}
	if slices.Equal(names, keys) {
		return nil
	}
	return names
}
