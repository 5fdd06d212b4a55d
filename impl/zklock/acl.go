package zklock

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl"
)

var aclKnob = impl.Knob{
	Name: "acl", Default: "world:anyone:cdrwa", About: "ACL of the lock's nodes: scheme:id:permissions, comma-separated",
}

var permissions = map[rune]int32{
	'c': zk.PermCreate, 'd': zk.PermDelete, 'r': zk.PermRead, 'w': zk.PermWrite, 'a': zk.PermAdmin,
}

// aclOf returns the ACL for the lock's directory and nodes. Programs set Settings.ACL; scenario files set the knob.
func aclOf(s impl.Settings, knobs *impl.KnobReader) ([]zk.ACL, error) {
	if s.ACL == nil {
		return parseACL(knobs.Text(aclKnob.Name))
	}
	if _, set := s.Knobs[aclKnob.Name]; set {
		return nil, errors.New("both Settings.ACL and the option acl are set; use one")
	}
	if len(s.ACL) == 0 {
		return nil, errors.New("the list in Settings.ACL is empty, which ZooKeeper rejects; leave it nil for open access")
	}
	return slices.Clone(s.ACL), nil
}

// parseACL parses the syntax of zkCli's setAcl. An ID may contain colons, as a digest does.
func parseACL(text string) ([]zk.ACL, error) {
	var list []zk.ACL
	for entry := range strings.SplitSeq(text, ",") {
		entry = strings.TrimSpace(entry)
		first, last := strings.Index(entry, ":"), strings.LastIndex(entry, ":")
		if first < 1 || first == last {
			return nil, fmt.Errorf("option acl has the entry %q; want scheme:id:permissions, as in %s", entry, aclKnob.Default)
		}
		acl := zk.ACL{Scheme: entry[:first], ID: entry[first+1 : last]}
		for _, letter := range entry[last+1:] {
			if permissions[letter] == 0 {
				return nil, fmt.Errorf("option acl has the permission %q in %q; want c, d, r, w or a", letter, entry)
			}
			acl.Perms |= permissions[letter]
		}
		list = append(list, acl)
	}
	return list, nil
}
