package faults

import (
	"slices"
	"strings"
)

// Names that stand for the lock's servers in a scenario, whatever their number and backend.
const (
	anyServer NodeRef = "server"
	minority  NodeRef = "minority"
)

// ForServers replaces the names "server" and "minority" by those of machines, with one template for each.
//
// "server" is the first server and, with even odds, each further one; a template with odds of its own keeps them for
// all. "minority" is each server that a majority can do without, so with fewer than three the result is empty.
// A replica that is named beside "server" is that server's own.
func (t Template) ForServers(servers []string) []Template {
	var all []Template
	switch mentions := t.low.Mentions(); {
	case slices.Contains(mentions, minority):
		for _, server := range servers[min(len(servers)/2+1, len(servers)):] {
			all = append(all, t.renamed(minority, NodeRef(server)).ForServers(servers)...)
		}
	case slices.Contains(mentions, anyServer):
		for i, server := range servers {
			if i > 0 && t.odds.Total == 0 {
				t.odds = Odds{Wins: 1, Total: 2}
			}
			each := t.renamed(anyServer, NodeRef(server))
			for _, name := range mentions {
				if len(servers) > 1 && strings.HasPrefix(string(name), "replica") {
					each = each.renamed(name, NodeRef(server)+"."+name)
				}
			}
			all = append(all, each)
		}
	default:
		all = append(all, t)
	}
	return all
}

func (t Template) renamed(from, to NodeRef) Template {
	t.low, t.high, t.text = t.low.clone(), t.high.clone(), ""
	for _, f := range []*Fault{&t.low, &t.high} {
		refs := []*NodeRef{&f.Node, &f.Link.From, &f.Link.To}
		for i := range f.When {
			refs = append(refs, &f.When[i].Node)
		}
		for _, ref := range refs {
			if *ref == from {
				*ref = to
			}
		}
	}
	t.text = t.String()
	return t
}
