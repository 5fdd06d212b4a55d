package zookeeper

import (
	"bytes"
	"cmp"
	"encoding/binary"
)

// IsFailure reports whether a reply has an error that says nothing about the nodes, such as NoAuth. NodeExists and its
// like are how a lock learns of a rival. The segment must not be the reply to a request to connect.
func IsFailure(segment []byte) bool {
	const codeOffset = 16 // after the frame's length, the xid and the zxid
	if len(segment) < codeOffset+4 {
		return false
	}
	switch cmp.Or(Code(binary.BigEndian.Uint32(segment[codeOffset:])), multiFailure(segment[codeOffset+4:])) {
	case OK, noNode, nodeExists, badVersion, notEmpty, noWatcher:
		return false
	}
	return true
}

// multiFailure is the code at which a multi has failed, and OK for the body of any other reply. The header of a failed
// multi says OK. Its body has an error result for each operation, which says OK for those before the one that failed.
func multiFailure(body []byte) (first Code) {
	const resultBytes = 13 // a header of the operation, a flag and the code, and then the code again
	end := appendMultiHeader(nil, opError, true, -1)
	for len(body) > resultBytes && Op(binary.BigEndian.Uint32(body)) == opError {
		first = cmp.Or(first, Code(binary.BigEndian.Uint32(body[resultBytes-4:])))
		body = body[resultBytes:]
		if bytes.HasPrefix(body, end) {
			return first
		}
	}
	return OK
}
