package zookeeper

import "fmt"

// Code is the outcome of a request as it travels in a reply.
type Code int32

// The codes that this server answers with.
const (
	OK                      Code = 0
	runtimeInconsistency    Code = -2
	marshallingError        Code = -5
	unimplemented           Code = -6
	badArguments            Code = -8
	noNode                  Code = -101
	noAuth                  Code = -102
	badVersion              Code = -103
	noChildrenForEphemerals Code = -108
	nodeExists              Code = -110
	notEmpty                Code = -111
	sessionExpired          Code = -112
	invalidACL              Code = -114
	authFailed              Code = -115
	noWatcher               Code = -121
	reconfigDisabled        Code = -123
)

var codeNames = map[Code]string{
	OK: "ok", runtimeInconsistency: "RuntimeInconsistency", marshallingError: "MarshallingError",
	unimplemented: "Unimplemented", badArguments: "BadArguments", noNode: "NoNode", noAuth: "NoAuth",
	badVersion: "BadVersion", noChildrenForEphemerals: "NoChildrenForEphemerals", nodeExists: "NodeExists",
	notEmpty: "NotEmpty", sessionExpired: "SessionExpired", invalidACL: "InvalidACL", authFailed: "AuthFailed",
	noWatcher: "NoWatcher", reconfigDisabled: "ReconfigDisabled",
}

// String is the name of the code.
func (c Code) String() string {
	if name := codeNames[c]; name != "" {
		return name
	}
	return fmt.Sprintf("code %d", int32(c))
}

// Op says what a request asks for.
type Op int32

// Operation codes on the wire. opConnect and opExpire label session events and are not requests.
const (
	opCreate               Op = 1
	opDelete               Op = 2
	opExists               Op = 3
	opGetData              Op = 4
	opSetData              Op = 5
	opGetACL               Op = 6
	opSetACL               Op = 7
	opGetChildren          Op = 8
	opSync                 Op = 9
	opPing                 Op = 11
	opGetChildren2         Op = 12
	opCheck                Op = 13
	opMulti                Op = 14
	opCreate2              Op = 15
	opReconfig             Op = 16
	opCheckWatches         Op = 17
	opRemoveWatches        Op = 18
	opCreateContainer      Op = 19
	opDeleteContainer      Op = 20
	opCreateTTL            Op = 21
	opMultiRead            Op = 22
	opAuth                 Op = 100
	opSetWatches           Op = 101
	opGetEphemerals        Op = 103
	opGetAllChildrenNumber Op = 104
	opSetWatches2          Op = 105
	opAddWatch             Op = 106
	opWhoAmI               Op = 107
	opCloseSession         Op = -11
	opConnect              Op = -10
	opExpire               Op = -12

	opError Op = -1 // of a result within a multi
)

var opNames = map[Op]string{
	opCreate: "create", opDelete: "delete", opExists: "exists", opGetData: "getData", opSetData: "setData",
	opGetACL: "getACL", opSetACL: "setACL", opGetChildren: "getChildren", opSync: "sync", opPing: "ping",
	opGetChildren2: "getChildren", opCheck: "check", opMulti: "multi", opCreate2: "create", opReconfig: "reconfig",
	opCheckWatches: "checkWatches", opRemoveWatches: "removeWatches", opCreateContainer: "createContainer",
	opDeleteContainer: "deleteContainer", opCreateTTL: "createTTL", opMultiRead: "multiRead", opAuth: "auth",
	opSetWatches: "setWatches", opGetEphemerals: "getEphemerals", opGetAllChildrenNumber: "getAllChildrenNumber",
	opSetWatches2: "setWatches", opAddWatch: "addWatch", opWhoAmI: "whoAmI", opCloseSession: "closeSession",
	opConnect: "connect", opExpire: "expire",
}

// String is the name of the request. The two forms of create, of getChildren and of setWatches share theirs.
func (o Op) String() string {
	if name := opNames[o]; name != "" {
		return name
	}
	return fmt.Sprintf("op %d", int32(o))
}

// creates reports whether the request makes a node.
func (o Op) creates() bool {
	return o == opCreate || o == opCreate2 || o == opCreateContainer || o == opCreateTTL
}

// Bits of request.Flags, and the modes that are not made of them.
const (
	flagEphemeral  int32 = 1
	flagSequential int32 = 2

	modeContainer     int32 = 4
	modeTTL           int32 = 5
	modeSequentialTTL int32 = 6
)

// mode is request.Flags taken apart.
type mode struct{ ephemeral, sequential, container, ttl bool }

func modeOf(flags int32) (m mode, ok bool) {
	switch flags {
	case modeContainer:
		return mode{container: true}, true
	case modeTTL, modeSequentialTTL:
		return mode{ttl: true, sequential: flags == modeSequentialTTL}, true
	}
	return mode{ephemeral: flags&flagEphemeral != 0, sequential: flags&flagSequential != 0}, flags >= 0 && flags <= 3
}

// EventType says what happened to a node that somebody watches.
type EventType int32

// The types of events.
const (
	nodeCreated EventType = iota + 1
	nodeDeleted
	nodeDataChanged
	nodeChildrenChanged
)
