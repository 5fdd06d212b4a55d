package zookeeper

import (
	"slices"
	"testing"
)

func TestValidID(t *testing.T) {
	for id, want := range map[identity]bool{
		{"digest", "user:x"}: true, {"digest", ":x"}: true, {"digest", "user:x:"}: true,
		{"digest", "user"}: false, {"digest", "user:"}: false, {"digest", "a:b:c"}: false, {"digest", ""}: false,
		{"ip", "127.0.0.1"}: true, {"ip", "10.0.0.0/8"}: true, {"ip", "::1/128"}: true,
		{"ip", "10.0.0.0/33"}: false, {"ip", "10.0.0.0/x"}: false, {"ip", "host"}: false,
		{"world", "somebody"}: false, {"x509", "CN=a"}: false,
	} {
		if got := validID(id); got != want {
			t.Errorf("%v: %v", id, got)
		}
	}
}

func TestAllowed(t *testing.T) {
	user, at := digest("user:password"), identity{"ip", "10.1.2.3"}
	for _, test := range []struct {
		acl  []grant
		perm int32
		ids  []identity
		want bool
	}{
		{nil, permWrite, nil, true},
		{openACL, permAdmin, nil, true},
		{readACL, permWrite, []identity{user, at}, false},
		{readACL, permRead | permAdmin, nil, true}, // one of them is enough
		{[]grant{{permWrite, user}}, permWrite, []identity{at, user}, true},
		{[]grant{{permWrite, user}}, permRead, []identity{at, user}, false},
		{[]grant{{permWrite, user}}, permWrite, []identity{digest("user:other")}, false},
		{[]grant{{permAll, identity{"ip", "10.0.0.0/8"}}}, permRead, []identity{at}, true},
		{[]grant{{permAll, identity{"ip", "10.1.2.4"}}}, permRead, []identity{at}, false},
	} {
		if got := allowed(test.acl, test.perm, test.ids); got != test.want {
			t.Errorf("%v for %d by %v: %v", test.acl, test.perm, test.ids, got)
		}
	}
}

func TestDigest(t *testing.T) {
	// The well-known example of ZooKeeper's manual.
	if got := digest("super:admin").Name; got != "super:xQJmxLMiHGwaqBvst5y6rkB6HQs=" {
		t.Error(got)
	}
}

func TestResolveACL(t *testing.T) {
	c := newPeer(1, "10.1.2.3")
	auth := []grant{{permAll, identity{"auth", ""}}, {permRead, anyone}, {permRead, anyone}}
	if _, code := resolveACL(auth, c.ids); code != invalidACL {
		t.Errorf("without an identity: %v", code)
	}
	c.authenticate("digest", []byte("user:password"))
	got, code := resolveACL(auth, c.ids)
	want := []grant{{permAll, digest("user:password")}, {permRead, anyone}}
	if code != OK || !slices.Equal(got, want) {
		t.Errorf("%v %v", got, code)
	}
	if got := masked(got); got[0].Name != "user:x" || got[1] != want[1] {
		t.Errorf("masked: %v", got)
	}
}
