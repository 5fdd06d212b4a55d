package ledger

import (
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/facts/keys"
)

// Slot is a key on one Redis server, or a ZooKeeper node.
type Slot struct{ Store, Key string }

// IsNode reports whether the slot is on ZooKeeper.
func (s Slot) IsNode() bool { return s.Store == "" }

// Version is the state of a slot from one entry on.
type Version struct {
	Slot

	// Field is set if the version and its neighbors are about one field of a hash, see [Version.Leased].
	Field string
	Value *evidence.Value // nil = it does not exist
	By    *Entry
	// Writer wrote the data. It is not By if that has only set the TTL or copied the value.
	Writer *Entry
	// Created is the version since which the slot has existed.
	Created *Version
	// TTLSet is the version that set the TTL which this one has. For a replica's copy it is on the primary.
	TTLSet         *Version
	Previous, Next *Version
}

func (v *Version) follows(previous *Version) {
	v.Previous, previous.Next = previous, v
	if !v.Exists() || !previous.Exists() {
		return
	}
	v.Created = previous.Created
	if v.Value.Data == previous.Value.Data || v.By.Kind == evidence.Expired {
		v.Writer = previous.Writer
	}
	if v.Value.Deadline == previous.Value.Deadline && !v.repeatsExpiry() {
		v.TTLSet = previous.TTLSet
	}
}

// repeatsExpiry reports whether the request set a TTL, given that the key's expiry is the same as before.
func (v *Version) repeatsExpiry() bool {
	return v.Value.Deadline != 0 && slices.ContainsFunc(v.By.Commands(), func(c evidence.Command) bool {
		return len(c.Args) > 1 && c.Args[1] == v.Key && keys.SetsTTL(c.Args) && isAccepted(c)
	})
}

// isAccepted reports whether Redis replied that a command had set a value or an expiry.
func isAccepted(c evidence.Command) bool {
	return slices.Equal(c.Items, []string{"OK"}) || slices.Equal(c.Items, []string{"1"})
}

// rewrites reports whether another machine has replaced the value by an equal one, or another thread of a lock has.
// A job's second call that does so has entered on the lock of the first.
func (v *Version) rewrites(ofLock bool) bool {
	replaces := func(c evidence.Command) bool {
		conditional := slices.ContainsFunc(c.Args, func(arg string) bool { return strings.EqualFold(arg, "NX") })
		return slices.Contains(replacing, Verb(c.Args)) && c.Error == "" && c.Reply != "" && c.Reply != "nil" &&
			c.Args[1] == v.Key && !conditional
	}
	isOther := v.By.Client != v.Writer.Client || ofLock && !SameClient(v.By, v.Writer)
	return v.By.IsRequest() && isOther && slices.ContainsFunc(v.By.Commands(), replaces)
}

// replacing are the commands that write a value as a whole.
var replacing = []string{"SET", "GETSET", "SETEX", "PSETEX", "SETDATA"}

// copies notes that replication or a restart has reproduced the data of an earlier version.
func (v *Version) copies(original *Version) {
	v.Writer = original.Writer
	for o := original; o.Exists(); o = o.Previous { // a replica may lag behind the renewals
		if o.Value.Deadline == v.Value.Deadline {
			v.TTLSet = o.TTLSet
			return
		}
	}
}

// Exists is false for nil, too.
func (v *Version) Exists() bool { return v != nil && v.Value != nil }

func (v *Version) expires() bool { return v.Value.Deadline != 0 || v.Value.Ephemeral }

// End is the version that removed the slot; nil if none did.
func (v *Version) End() *Version {
	for v.Exists() {
		v = v.Next
	}
	return v
}

// Overwrote reports whether a request replaced a value as a whole.
func (v *Version) Overwrote() bool {
	return v.Writer == v.By && v.By.Runs(v.Key, replacing...)
}

// Shortens reports whether the version moved the key's expiry earlier.
func (v *Version) Shortens() bool {
	return v.Exists() && v.Previous.Exists() && v.Value.Deadline != 0 && v.Value.Deadline < v.Previous.Value.Deadline
}

// Members are those of a collection; nil for other values.
func (v *Version) Members() []evidence.Member {
	if !v.Exists() {
		return nil
	}
	return v.Value.Members
}

// Member finds a member by its name.
func (v *Version) Member(name string) (evidence.Member, bool) {
	members := v.Members()
	if i := slices.IndexFunc(members, func(m evidence.Member) bool { return m.Name == name }); i >= 0 {
		return members[i], true
	}
	return evidence.Member{}, false
}

// Has reports whether the value is a collection with a member.
func (v *Version) Has(member string) bool {
	_, found := v.Member(member)
	return found
}

// NewMember is the last member that the version added; "" if there is none.
func (v *Version) NewMember() string {
	for _, m := range slices.Backward(v.Members()) {
		if !v.Previous.Has(m.Name) {
			return m.Name
		}
	}
	return ""
}

// Span finds the versions that added and removed a member which v has. removed is nil if it stayed.
func (v *Version) Span(member string) (added, removed *Version) {
	added, removed = v, v
	for added.Previous.Has(member) {
		added = added.Previous
	}
	for removed != nil && removed.Has(member) {
		removed = removed.Next
	}
	return added, removed
}

// Origin is the version by which a client first wrote a member that v has. It differs from the start of the member's
// span if replication or a restart has copied the member.
func (l *Ledger) Origin(v *Version, member string) *Version {
	added, _ := v.Span(member)
	if added.By.Kind != evidence.Restored {
		return added
	}
	for _, e := range slices.Backward(l.Entries[:added.By.Number]) {
		if w := e.Written(v.Key); e.IsRequest() && w.Has(member) && !w.Previous.Has(member) {
			return w
		}
	}
	return added
}

// removes reports whether the version deleted the slot or one of its members, and added none.
func (v *Version) removes() bool {
	return !v.Exists() || len(v.Members()) < len(v.Previous.Members()) && v.NewMember() == ""
}
