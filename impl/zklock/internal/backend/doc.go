// Package backend is the ZooKeeper side of zklock.Locker. It follows ZooKeeper's lock recipe: a lock is a directory,
// each contender creates an ephemeral sequential node in it, and the oldest node holds the lock.
//
// Mutual exclusion rests on three facts, which an audit can check in this order:
//
//  1. A contender wins only when no older node is left. It has either listed the directory (contender.go, order.go),
//     or the holder just before it has checked its node in the transaction that released the lock (release.go).
//  2. A hold ends before its session can expire. Only committed writes move its deadline (client.go, session.go), by
//     the second bound of recipe/deadline.go.
//  3. A node's name contains a random ID, so a late delete cannot remove another contender's node.
//
// The remaining files keep the lock available. queue.go bounds the nodes of a name, renewal.go renews all holds with
// one write, and transport.go replaces a failed connection in time. overload.go keeps the queue short, and orphans.go
// removes the nodes that no call owns. A Locker never runs mutants.go.
package backend
