// Package long tells tests whether to take their time: go test ./... is for everybody and takes a few minutes. With
// PICKLOCK_LONG=1 in the environment the same tests go through many more seeds and histories, and others start a real
// ZooKeeper, a browser or the Go tool.
//
//	seeds := 5
//	if long.Tests() {
//		seeds = 500
//	}
package long
