package redis

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// settings are those that client libraries read with CONFIG GET. The values are those of a real server that has an
// append-only file in place of snapshots.
var settings = map[string]string{
	"appendfsync":                   "everysec",
	"appendonly":                    "yes",
	"busy-reply-threshold":          "5000",
	"cluster-allow-reads-when-down": "no",
	"cluster-enabled":               "no",
	"cluster-node-timeout":          "15000",
	"cluster-require-full-coverage": "yes",
	"databases":                     strconv.Itoa(databases),
	"hz":                            "10",
	"lua-time-limit":                "5000",
	"maxclients":                    "10000",
	"maxmemory":                     "0",
	"maxmemory-policy":              "noeviction",
	"min-replicas-max-lag":          "10",
	"min-replicas-to-write":         "0",
	"min-slaves-max-lag":            "10",
	"min-slaves-to-write":           "0",
	"notify-keyspace-events":        "",
	"proto-max-bulk-len":            "536870912",
	"replica-read-only":             "yes",
	"save":                          "",
	"slave-read-only":               "yes",
	"tcp-keepalive":                 "300",
	"timeout":                       "0",
}

func (s *server) setting(name string) (value string, known bool) {
	switch name {
	case "notify-keyspace-events":
		return s.events.wanted, true
	case "cluster-enabled":
		return either(s.shard == nil, "no", "yes"), true
	}
	value, known = settings[name]
	return value, known
}

// configGet does not support patterns, since a real server has many more settings that could match.
func configGet(c *conn, args []string) {
	var found []string
	for _, asked := range args[2:] {
		name := strings.ToLower(asked)
		if value, known := c.server.setting(name); !known {
			c.server.unsupported(fmt.Sprintf("CONFIG GET %.40q", asked))
		} else if !slices.Contains(found, name) {
			found = append(found, name, value)
		}
	}
	c.writeLen('%', len(found)/2)
	c.writeBulk(found...)
}

func configSet(c *conn, args []string) {
	switch {
	case len(args)%2 != 0:
		c.writeError(errSyntax)
	case len(args) > 4:
		c.refuseUnsupported("CONFIG SET with several parameters")
	case strings.EqualFold(args[2], "notify-keyspace-events"):
		c.setEvents(args[3])
	default:
		c.server.unsupported(fmt.Sprintf("CONFIG SET %.40q", args[2]))
		c.writeError("ERR Unknown option or number of arguments for CONFIG SET - '" + strings.ToLower(args[2]) + "'")
	}
}
