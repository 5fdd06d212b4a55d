package zookeeper

import (
	"slices"
	"testing"
)

func TestUnsupportedFeaturesAreReported(t *testing.T) {
	create := func(path, scheme, name string) []byte {
		body := appendBuffer(appendString(nil, path), nil)
		return appendInt32(appendACL(body, []grant{{permAll, identity{scheme, name}}}), 0)
	}
	inMulti := slices.Concat(appendMultiHeader(nil, opCreate, false, -1), create("/a", "sasl", "bob"),
		appendMultiHeader(nil, opError, true, -1))
	for _, test := range []struct {
		op   Op
		body []byte
		want string
	}{
		{opSASL, appendBuffer(nil, nil), "SASL authentication"},
		{opMulti, inMulti, "SASL authentication"},
		{opAuth, appendBuffer(appendString(appendInt32(nil, 0), "x509"), nil), "X.509 authentication"},
		{opReconfig, make([]byte, 20), "dynamic reconfiguration"},
		{opConnect, nil, "createSession as a request"},
		{opCreate, create("/zookeeper/quota/a", "world", "anyone"), "quotas"},
		{
			opRemoveWatches, appendInt32(appendString(nil, "/a"), 4),
			"persistent watcher types in checkWatches and removeWatches",
		},
		// A real server refuses these too, so they are the client's fault.
		{opCreate, create("/a", "nosuch", "bob"), ""},
		{opRemoveWatches, appendInt32(appendString(nil, "/a"), 9), ""},
		{42, nil, ""},
	} {
		b := newBench()
		c, _ := b.dialSession(1)
		c.Bytes(requestFrame(1, test.op, test.body))
		if got := b.seen[len(b.seen)-1]; got.Op != test.op || got.Unsupported != test.want {
			t.Errorf("%v: got %+v, want Unsupported %q", test.op, got, test.want)
		}
	}

	b := newBench()
	c, _ := b.dial(1)
	c.Bytes([]byte("wchp"))
	if len(b.seen) != 1 || b.seen[0].Unsupported != "four-letter word wchp" {
		t.Errorf("wchp: got %+v", b.seen)
	}
}
