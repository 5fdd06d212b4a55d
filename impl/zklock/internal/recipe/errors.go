package recipe

import "github.com/go-zookeeper/zk"

// The client library has no values for these replies, only a text with the server's code.
const (
	unimplemented = "unknown error: -6"
	localSession  = "unknown error: -120"
	saslRequired  = "unknown error: -124"
	quotaExceeded = "unknown error: -125"
)

// Refused reports whether err is a reply that says that the request had no effect, and that a retry would get too.
func Refused(err error) bool {
	switch err {
	case nil:
		return false
	case zk.ErrAPIError, zk.ErrNoNode, zk.ErrNoAuth, zk.ErrBadVersion, zk.ErrNoChildrenForEphemerals, zk.ErrNodeExists,
		zk.ErrNotEmpty, zk.ErrInvalidACL, zk.ErrAuthFailed, zk.ErrBadArguments, zk.ErrInvalidPath, zk.ErrInvalidFlags:
		return true
	}
	return Explain(err) != ""
}

// Explain describes a refusal that the client library reports only by its code. It returns "" for any other error.
func Explain(err error) string {
	switch err.Error() {
	case unimplemented:
		return "the server lacks this operation; use ZooKeeper 3.5 or later"
	case localSession:
		return "the server refuses ephemeral nodes in a local session; set localSessionsUpgradingEnabled=true"
	case saslRequired:
		return "the server requires an authentication scheme that this client has not used; see WithAuth"
	case quotaExceeded:
		return "a hard quota of this path is exceeded; raise it with setquota"
	}
	return ""
}

// Settled reports whether the result of a delete leaves nothing for a retry to do.
func Settled(err error) bool { return err == nil || Refused(err) || err == zk.ErrSessionExpired }
