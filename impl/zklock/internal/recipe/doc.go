// Package recipe has the rules of ZooKeeper's lock recipe that the Locker and the single-owner lock share: how long a
// session is certain to last, how nodes are ordered, and which errors are final. It sends no requests.
package recipe
