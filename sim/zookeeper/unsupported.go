package zookeeper

import (
	"slices"
	"strings"
)

const opSASL Op = 102

// gaps are the features that a real ZooKeeper has, given the right configuration or release, and this server lacks. A
// run that uses one proves nothing about the lock, so the server reports it in Executed.Unsupported.
var gaps = []struct {
	feature string
	usedBy  func(r *request) bool
}{
	{"SASL authentication", func(r *request) bool { return r.Op == opSASL || r.usesScheme("sasl") }},
	{"X.509 authentication", func(r *request) bool { return r.usesScheme("x509") }},
	{"dynamic reconfiguration", func(r *request) bool { return r.Op == opReconfig }},
	{"createSession as a request", func(r *request) bool { return r.Op == opConnect }},
	{"quotas", func(r *request) bool { return r.Op.creates() && strings.HasPrefix(r.Path, quotaPath+"/") }},
	{"persistent watcher types in checkWatches and removeWatches", func(r *request) bool {
		const typePersistent, typeRecursive = 4, 5 // since ZooKeeper 3.9
		return (r.Op == opCheckWatches || r.Op == opRemoveWatches) && (r.Mode == typePersistent || r.Mode == typeRecursive)
	}},
}

// unsupported names the first missing feature that the request needs, or returns "".
func (r *request) unsupported() string {
	for _, gap := range gaps {
		if gap.usedBy(r) {
			return gap.feature
		}
	}
	for i := range r.Ops {
		if feature := r.Ops[i].unsupported(); feature != "" {
			return feature
		}
	}
	return ""
}

func (r *request) usesScheme(scheme string) bool {
	return r.Scheme == scheme || slices.ContainsFunc(r.ACL, func(g grant) bool { return g.Scheme == scheme })
}
