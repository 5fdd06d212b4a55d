package declared

import (
	"fmt"
	"regexp"
	"strings"
)

var zooKeeperVersion = regexp.MustCompile(`^(?:zookeeper\s+)?3\.([4-9])(?:\.\d+)?$`)

// CounterSticks reports whether a release of ZooKeeper, such as "zookeeper 3.8", keeps a sequence counter at its
// largest value. Up to 3.5 the counter wraps.
func CounterSticks(version string) (bool, error) {
	match := zooKeeperVersion.FindStringSubmatch(strings.ToLower(strings.TrimSpace(version)))
	if match == nil {
		return false, fmt.Errorf(`%q is no known release of ZooKeeper: want "zookeeper 3.4" to "zookeeper 3.9"`, version)
	}
	return match[1] >= "6", nil
}
