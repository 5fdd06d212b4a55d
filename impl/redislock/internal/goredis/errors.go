package goredis

import (
	"crypto/tls"
	"errors"
	"slices"
	"strings"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
)

// permanentCodes begin the error replies that refuse a user, or a key.
var permanentCodes = []string{"NOAUTH", "WRONGPASS", "NOPERM", "DENIED", "WRONGTYPE", "CROSSSLOT"}

// An ACL's refusal of a script's command, key or channel has one of these, in any case. Redis 7.2 changed the wording.
const (
	ScriptACLPhrase      = "the user executing the script"
	LaterScriptACLPhrase = "acl failure in script"
)

// permanentPhrases are in the refusals that have only the code ERR.
var permanentPhrases = []string{
	"invalid password", "no password is set", "without any password configured", // credentials
	ScriptACLPhrase, LaterScriptACLPhrase,
	"unknown command", "unknown redis command", "not allowed from script", "after non deterministic commands",
	"db index is out of range", "select is not allowed", "cluster support disabled", // the client's options
	"quota", "limit exceeded", // of a hosted service
}

// Mistakes in the configuration of a client.
var (
	ErrNotClusterClient = errors.New("the server is part of a Redis Cluster; use redis.NewClusterClient")
	ErrUnknownPrimary   = errors.New("a Sentinel knows no primary of that name; check MasterName")
	ErrGraceOnCluster   = errors.New("WithGrace does not work on a Redis Cluster; leave it out, or use one primary")
	ErrNoInfo           = errors.New("WithGrace needs run_id and master_replid from INFO in a script, " +
		"which this server refuses; allow INFO, or leave the option out")
)

// ErrorReply returns the text of the server's error reply in err, or "".
func ErrorReply(err error) string {
	if reply, is := errors.AsType[impl.RedisError](err); is {
		return string(reply)
	}
	if reply, is := errors.AsType[redis.Error](err); is && reply != redis.Nil {
		return reply.Error()
	}
	return ""
}

// Replied reports whether err is an error reply with one of the codes. Before Redis 7, a script that fails quotes the
// code after a hyphen.
func Replied(err error, codes ...string) bool {
	reply := ErrorReply(err) + " "
	return slices.ContainsFunc(codes, func(code string) bool {
		return strings.HasPrefix(reply, code+" ") || strings.Contains(reply, " -"+code+" ")
	})
}

// Redirected reports whether a Cluster has named another server for the key.
func Redirected(err error) bool { return Replied(err, "MOVED", "ASK") }

// UndeclaredKeyForbidden reports whether an ACL has refused a key inside a script. Declared keys are checked before.
func UndeclaredKeyForbidden(err error) bool {
	reply := strings.ToLower(ErrorReply(err))
	return strings.Contains(reply, ScriptACLPhrase+" can't access at least one of the keys") ||
		strings.Contains(reply, LaterScriptACLPhrase+": no permissions to access a key")
}

// Permanent reports whether a retry is known to be pointless until somebody corrects the configuration or the data.
func Permanent(err error) bool {
	_, badCertificate := errors.AsType[*tls.CertificateVerificationError](err)
	reply := strings.ToLower(ErrorReply(err))
	return badCertificate || errors.Is(err, redis.ErrClosed) || errors.Is(err, ErrNotClusterClient) ||
		errors.Is(err, ErrUnknownPrimary) || errors.Is(err, ErrGraceOnCluster) || errors.Is(err, ErrNoInfo) ||
		Replied(err, permanentCodes...) ||
		slices.ContainsFunc(permanentPhrases, func(phrase string) bool { return strings.Contains(reply, phrase) })
}
