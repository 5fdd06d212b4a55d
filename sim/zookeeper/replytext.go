package zookeeper

import (
	"strconv"
	"strings"
)

// ReplyText renders the reply for people. It is valid during the call of OnRequest.
func (e Executed) ReplyText() string {
	p := e.reply
	switch {
	case e.Err != OK:
		return e.Err.String()
	case e.Created != "":
		return e.Created
	case p == nil:
	case e.Op == opGetChildren, e.Op == opGetChildren2:
		return "[" + strings.Join(p.Children, " ") + "]"
	case e.Op == opGetData:
		return strconv.Quote(string(p.Data))
	case e.Op == opMulti:
		for i := range p.Results {
			if err := p.Results[i].Err; err != OK {
				return err.String()
			}
		}
	}
	return "OK"
}
