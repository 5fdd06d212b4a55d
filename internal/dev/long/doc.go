// Package long tells tests how much time to take. A plain go test runs the quick ones, and PICKLOCK_ALL=1 adds the
// [Slow] ones. With PICKLOCK_LONG=1 they all go through many more seeds and histories, and others start a real
// ZooKeeper, a browser or the Go tool.
//
//	seeds := 5
//	if long.Tests() {
//		seeds = 500
//	}
package long
