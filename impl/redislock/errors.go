package redislock

import (
	"crypto/tls"
	"errors"
	"slices"
	"strings"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
)

// transientReplies begin the error replies of a server that is expected to recover.
var transientReplies = []string{
	"LOADING", "BUSY", "OOM", "MISCONF", "NOREPLICAS", "READONLY", "MASTERDOWN", "UNBLOCKED",
	"CLUSTERDOWN", "TRYAGAIN", "MOVED", "ASK", "ERR max number of clients",
}

var (
	errNotClusterClient = errors.New("the server is part of a Redis Cluster; use redis.NewClusterClient")
	errUnknownPrimary   = errors.New("a Sentinel knows no primary of that name; check MasterName")
)

// errorReply returns the text of the server's error reply in err, or "".
func errorReply(err error) string {
	if reply, is := errors.AsType[impl.RedisError](err); is {
		return string(reply)
	}
	if reply, is := errors.AsType[redis.Error](err); is && reply != redis.Nil {
		return reply.Error()
	}
	return ""
}

// replied reports whether err is an error reply with one of the codes. Before Redis 7, a script that fails quotes the
// code after a hyphen.
func replied(err error, codes ...string) bool {
	reply := errorReply(err) + " "
	return slices.ContainsFunc(codes, func(code string) bool {
		return strings.HasPrefix(reply, code+" ") || strings.Contains(reply, " -"+code+" ")
	})
}

func redirected(err error) bool { return replied(err, "MOVED", "ASK") }

// permanent reports whether a retry is pointless until somebody corrects the configuration or the data.
func permanent(err error) bool {
	_, badCertificate := errors.AsType[*tls.CertificateVerificationError](err)
	return badCertificate || errors.Is(err, redis.ErrClosed) || errors.Is(err, errNotClusterClient) ||
		errors.Is(err, errUnknownPrimary) || errorReply(err) != "" && !replied(err, transientReplies...)
}

// refused reports whether err is the server's final reply to this command, so that the command had no effect. A server
// that is temporarily unavailable counts as one that did not reply: a release must be sent again.
func refused(err error) bool {
	_, isReply := errors.AsType[impl.RedisError](err)
	return isReply && permanent(err)
}
