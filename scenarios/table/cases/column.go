// Package cases makes the cases behind a cell of the table. One rule gives them to all locks:
//
//	form of the fault x situation of the client x moment of its turn
//
// A column's file has the forms. The situations are built in, and the moments come from a run without the fault.
// Beside these enumerated cases, a [Search] draws cases with other workloads, lengths and deployments.
package cases

import (
	"embed"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/document"
	"github.com/picklock-dev/picklock/internal/base/usage"
	"github.com/picklock-dev/picklock/scenarios"
)

//go:embed columns/*.yaml
var files embed.FS

// Prefix tells the built-in columns from other scenarios of the same name.
const Prefix = "compare/"

// Names are the built-in columns in the order of the table: workloads, clients, network, clocks, servers.
var Names = []string{
	"none", "long-work", "timeout", "reentry", "crash", "pause", "slow-request", "lost-request", "lost-reply",
	"partition", "client-skew", "server-clock", "expiry-race", "server-outage", "failover", "data-loss",
	"session-expiry", "isolated-server",
}

// Column is a scenario file. Each lock fills in what that omits, such as the server.
type Column struct {
	Word string // how the user names it
	Text []byte
	// BuiltIn says that it is one of Names.
	BuiltIn bool
	// OfUser says that it is a file, and neither a built-in column nor one of their cases.
	OfUser bool

	forms []form
}

// BuiltIn returns the scenarios of the built-in columns.
func BuiltIn() (all []*scenarios.Scenario) {
	for _, name := range Names {
		s, err := scenarios.Parse(Prefix+name, embedded(name))
		if err != nil {
			panic(err) // the tests parse every one
		}
		all = append(all, s)
	}
	return all
}

func embedded(name string) []byte {
	text, err := files.ReadFile("columns/" + name + ".yaml")
	if err != nil {
		panic(err) // the names are constants
	}
	return text
}

// Read reads the arguments of the command, each of which can be a list with commas. None means all built-in columns.
func Read(arguments []string) (all []*Column, err error) {
	if len(arguments) == 0 {
		arguments = Names
	}
	for _, argument := range arguments {
		for _, word := range split(argument) {
			c, err := read(word)
			if err != nil {
				return nil, err
			}
			all = append(all, c)
		}
	}
	return all, nil
}

// split leaves the name of a file whole.
func split(argument string) []string {
	if _, err := os.Stat(argument); err == nil {
		return []string{argument}
	}
	words := strings.Split(strings.TrimSuffix(argument, ","), ",")
	for i := range words {
		words[i] = strings.TrimSpace(words[i])
	}
	return words
}

func read(word string) (c *Column, err error) {
	c = &Column{Word: word}
	switch name := strings.TrimPrefix(word, Prefix); {
	case slices.Contains(Names, name):
		c.Word, c.Text, c.BuiltIn = Prefix+name, embedded(name), true
	case IsCase(name):
		c.Text, err = File(name)
	case !strings.ContainsAny(word, `./\`):
		err = usage.Errorf("no fault is named %q: want a .yaml file, or one of %s", word, strings.Join(Names, ", "))
	default:
		c.OfUser = true
		c.Text, err = document.Read(word, "scenario")
	}
	if err != nil {
		return nil, err
	}
	c.forms, err = readForms(c.Text)
	if err != nil {
		return nil, fmt.Errorf("%s:%w", word, err)
	}
	return c, nil
}
