package zklock_test

import (
	"errors"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/zklock"
)

// One test covers both subjects, so that the real server starts once.
func TestACLsAndGrantedTimeout(t *testing.T) {
	onEachServer(t, func(t *testing.T, address string) {
		owner, env := connect(t, address)
		stranger, _ := connect(t, address)
		must(t, owner.AddAuth("digest", []byte("user:password")))
		want := zk.DigestACL(zk.PermAll&^zk.PermWrite, "user", "password")
		for _, entry := range zklock.Entries() {
			name := strings.TrimPrefix(entry.Name, "zk")
			byField, byKnob := settings(name+"-field"), settings(name+"-knob")
			byField.ACL, byKnob.Knobs = want, map[string]string{"acl": "digest:" + want[0].ID + ":cdra"}
			for _, s := range []impl.Settings{byField, byKnob} {
				lock, err := entry.New(env, s)
				must(t, err)
				must(t, lock.Lock(t.Context()))
				children, _, err := owner.Children(s.Name)
				must(t, err)
				node := s.Name + "/" + children[0]
				for _, path := range []string{s.Name, node} {
					if got, _, err := owner.GetACL(path); !slices.Equal(got, want) {
						t.Errorf("%s has the ACL %v (%v), want %v", path, got, err, want)
					}
				}
				if err := stranger.Delete(node, -1); !errors.Is(err, zk.ErrNoAuth) {
					t.Errorf("deleting %s without credentials: %v", node, err)
				}
				must(t, lock.Unlock(t.Context()))
			}
		}

		dial, granted := zklock.WatchTimeout(net.DialTimeout)
		conn, _, err := zk.Connect([]string{address}, time.Minute, zk.WithDialer(dial), zk.WithLogger(silence{}))
		must(t, err)
		defer conn.Close()
		_, _, err = conn.Exists("/")
		must(t, err)
		if got := granted(); got != 20*tick {
			t.Errorf("requested a minute and was granted %v, want %v", got, 20*tick)
		}
	})
}

func TestInvalidACLs(t *testing.T) {
	for _, test := range []struct {
		knob string
		acl  []zk.ACL
		want string
	}{
		{"world:anyone", nil, "want scheme:id:permissions"},
		{"world:anyone:r,", nil, "want scheme:id:permissions"},
		{"world:anyone:rx", nil, "permission 'x'"},
		{"world:anyone:r", zk.WorldACL(zk.PermAll), "use one"},
		{"", []zk.ACL{}, "is empty"},
	} {
		s := settings("/job")
		if s.ACL = test.acl; test.knob != "" {
			s.Knobs = map[string]string{"acl": test.knob}
		}
		if _, err := zklock.NewFair(impl.Environment{}, s); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%q, %v: got %v, want %q", test.knob, test.acl, err, test.want)
		}
	}
}
