package zookeeper

import "encoding/binary"

// IsFailure reports whether a reply has an error that says nothing about the nodes, such as NoAuth. NodeExists and its
// like are how a lock learns of a rival. The segment must not be the reply to a request to connect.
func IsFailure(segment []byte) bool {
	const codeOffset = 16 // after the frame's length, the xid and the zxid
	if len(segment) < codeOffset+4 {
		return false
	}
	switch Code(binary.BigEndian.Uint32(segment[codeOffset:])) {
	case OK, noNode, nodeExists, badVersion, notEmpty, noWatcher:
		return false
	}
	return true
}
