package redislock

import (
	"errors"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

// transientReplies begin the error replies of a server that is expected to recover.
var transientReplies = []string{
	"LOADING", "BUSY", "OOM", "MISCONF", "NOREPLICAS", "READONLY", "MASTERDOWN", "UNBLOCKED",
	"CLUSTERDOWN", "TRYAGAIN", "MOVED", "ASK", "ERR max number of clients",
}

// presumedPermanent is the rule of the single-owner locks: an error reply is final unless it is known to pass.
func presumedPermanent(err error) bool {
	return goredis.Permanent(err) || goredis.ErrorReply(err) != "" && !goredis.Replied(err, transientReplies...)
}

// refused reports whether err is the server's final reply to this command, so that the command had no effect. A server
// that is temporarily unavailable counts as one that did not reply: a release must be sent again.
func refused(err error) bool {
	_, isReply := errors.AsType[impl.RedisError](err)
	return isReply && presumedPermanent(err)
}
