package redis

import (
	"math"
	"time"
)

// Keys are those that the command names.
func (e Executed) Keys() []string {
	cmd, _ := lookup(e.Args)
	if cmd == nil {
		return nil
	}
	return keysOf(cmd, e.Args)
}

// Stored is a key as the server has it.
type Stored struct {
	// Value is its content as text. Members are the value of a string, or the fields or members of a collection.
	Value   string
	Members []string
	// Deadline is its expiry in Unix milliseconds; 0 = none. A hash also expires with its last field.
	Deadline int64
}

// Contents returns the keys of all databases that have not expired. It has no effect on the run.
func (m *Machine) Contents() map[string]Stored {
	all, now := map[string]Stored{}, m.Node().SteadyWall().UnixMilli()
	for _, db := range m.dbs[:databases] {
		if db == nil {
			continue
		}
		for _, key := range db.Keys() {
			s := Stored{Value: valueText(db, key, membersOf(db, key))}
			switch s.Deadline = m.lastMillisecond(db, key); db.Type(key) {
			case "list":
				members, _ := db.List(key)
				s.Members = append(s.Members, members...)
			case "hash":
				s.Members, _ = db.HKeys(key)
			case "set":
				s.Members, _ = db.Members(key)
			case "zset":
				s.Members, _ = db.ZMembers(key)
			default:
				s.Members = []string{s.Value}
			}
			if s.Deadline == 0 || s.Deadline >= now {
				all[key] = s
			}
		}
	}
	return all
}

// Expiry is Stored.Deadline of one key, in whichever database it is.
func (m *Machine) Expiry(key string) (deadline int64, exists bool) {
	for _, db := range m.dbs[:databases] {
		if db != nil && db.Exists(key) {
			return m.lastMillisecond(db, key), true
		}
	}
	return 0, false
}

// MemberNames lists the fields or members of a key in any database; nil if it is no collection.
func (m *Machine) MemberNames(key string) (names []string) {
	for _, db := range m.dbs[:databases] {
		if db != nil {
			for _, member := range membersOf(db, key) {
				names = append(names, member.Name)
			}
		}
	}
	return names
}

// Values lists the members of a key in all databases. A string is one member without a name.
func (m *Machine) Values(key string) (all []Member) {
	for _, db := range m.dbs[:databases] {
		if db != nil && db.Type(key) == "string" {
			all = append(all, Member{Value: valueText(db, key, membersOf(db, key))})
		} else if db != nil {
			all = append(all, membersOf(db, key)...)
		}
	}
	return all
}

// NextExpiry is a simulated time before which nothing expires; false if nothing will. It has no effect on the run.
func (m *Machine) NextExpiry() (time.Duration, bool) {
	if m.clock.earliest == math.MaxInt64 {
		return 0, false
	}
	return m.Node().TrueTime(time.UnixMilli(m.clock.earliest + 1).Sub(m.Node().SteadyWall())), true
}

// Remove has a third party delete a key from all databases.
func (m *Machine) Remove(key string) {
	for i, db := range m.dbs[:databases] {
		if db != nil && db.Exists(key) {
			c := m.newConn(0, nil)
			c.db = i
			c.Command([]string{"DEL", key})
		}
	}
}

// Listeners counts the subscriptions of clients, and the other ways in which they wait for a push or a late reply.
func (m *Machine) Listeners() (subscriptions, others int) {
	for _, c := range m.conns {
		if subscriptions += c.subscriptions.count(); c.tracking.on {
			others++
		}
	}
	return subscriptions, others + len(m.blocked)
}
