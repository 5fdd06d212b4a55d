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

// permanentCodes begin the error replies that refuse a user, or a key.
var permanentCodes = []string{"NOAUTH", "WRONGPASS", "NOPERM", "DENIED", "WRONGTYPE", "CROSSSLOT"}

// permanentPhrases are in the refusals that have only the code ERR.
var permanentPhrases = []string{
	"invalid password", "no password is set", "without any password configured", // credentials
	"the user executing the script", "acl failure in script", // a script's command, key or channel
	"unknown command", "unknown redis command", "not allowed from script", "after non deterministic commands",
	"db index is out of range", "select is not allowed", "cluster support disabled", // the client's options
	"quota", "limit exceeded", // of a hosted service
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

// permanent reports whether a retry is known to be pointless until somebody corrects the configuration or the data.
func permanent(err error) bool {
	_, badCertificate := errors.AsType[*tls.CertificateVerificationError](err)
	reply := strings.ToLower(errorReply(err))
	return badCertificate || errors.Is(err, redis.ErrClosed) || errors.Is(err, errNotClusterClient) ||
		errors.Is(err, errUnknownPrimary) || replied(err, permanentCodes...) ||
		slices.ContainsFunc(permanentPhrases, func(phrase string) bool { return strings.Contains(reply, phrase) })
}

// presumedPermanent is the rule of the single-owner locks: an error reply is final unless it is known to pass.
func presumedPermanent(err error) bool {
	return permanent(err) || errorReply(err) != "" && !replied(err, transientReplies...)
}

// refused reports whether err is the server's final reply to this command, so that the command had no effect. A server
// that is temporarily unavailable counts as one that did not reply: a release must be sent again.
func refused(err error) bool {
	_, isReply := errors.AsType[impl.RedisError](err)
	return isReply && presumedPermanent(err)
}
