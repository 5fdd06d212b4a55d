package zookeeper

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// version is the release that this server models.
const version = "3.8.0-picklock, built on 2022-02-25 08:49 UTC"

// The four-letter words of ZooKeeper 3.8. The unsupported ones are refused as if they were not whitelisted.
var (
	supportedWords   = []string{"conf", "isro", "ruok", "srvr", "stat"}
	unsupportedWords = []string{
		"cons", "crst", "dirs", "dump", "envi", "gtmk", "hash", "mntr", "srst", "stmk", "wchc", "wchp", "wchs",
	}
)

func isFourLetterWord(p []byte) bool {
	return len(p) == 4 && (slices.Contains(supportedWords, string(p)) || slices.Contains(unsupportedWords, string(p)))
}

// fourLetters replies and closes the connection if its first bytes are a four-letter word. Read as a length, each word
// exceeds the frame limit, so it cannot be mistaken for a request.
func (c *conn) fourLetters(p []byte) bool {
	if !isFourLetterWord(p) {
		return false
	}
	s, word := c.server, string(p)
	if slices.Contains(supportedWords, word) {
		c.port.Write([]byte(s.replyToWord(word)))
	} else {
		s.begin()
		s.settle(Executed{Conn: c.client.Conn, Op: opConnect, Err: unimplemented, Unsupported: "four-letter word " + word})
		c.port.Write([]byte(word + " is not executed because it is not in the whitelist.\n"))
	}
	c.close()
	return true
}

func (s *Server) replyToWord(word string) string {
	serving := s.mode() != ""
	switch {
	case word == "ruok":
		return "imok"
	case word == "isro" && serving:
		return "rw"
	case word == "isro":
		return "null"
	case !serving:
		return "This ZooKeeper instance is not currently serving requests\n"
	case word == "conf":
		id := int64(0)
		if s.member != nil {
			id = s.number
		}
		return fmt.Sprintf("tickTime=%d\nmaxClientCnxns=0\nminSessionTimeout=%d\nmaxSessionTimeout=%d\nserverId=%d\n",
			s.state.tick, minTicks*s.state.tick, s.maxTimeout, id)
	case word == "stat":
		return s.status(s.clientList())
	}
	return s.status("")
}

// mode is the server's role, or "" while it has no quorum.
func (s *Server) mode() string {
	switch {
	case s.member == nil:
		return "standalone"
	case !s.member.serving:
		return ""
	case s.member.leads:
		return "leader"
	}
	return "follower"
}

// status is the reply to srvr or, with a client list, to stat. Requests take no simulated time, so latencies are zero.
func (s *Server) status(clients string) string {
	return fmt.Sprintf("Zookeeper version: %s\n%sLatency min/avg/max: 0/0.0/0\nReceived: %d\nSent: %d\nConnections: %d\n"+
		"Outstanding: 0\nZxid: 0x%x\nMode: %s\nNode count: %d\n",
		version, clients, s.received, s.sent, len(s.conns), s.zxid, s.mode(), len(s.tree.nodes))
}

func (s *Server) clientList() string {
	var list strings.Builder
	for _, id := range slices.Sorted(maps.Keys(s.conns)) {
		c, connected := s.conns[id], 0
		if c.connected {
			connected = 1
		}
		fmt.Fprintf(&list, " /%s:%d[%d](queued=0,recved=0,sent=0)\n", c.client.proved[0].Name, id, connected)
	}
	return "Clients:\n" + list.String() + "\n"
}
