package compare

import (
	"embed"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/document"
	"github.com/picklock-dev/picklock/scenarios"
)

//go:embed columns/*.yaml plots/*.yaml
var files embed.FS

// Prefix tells the built-in columns from other scenarios of the same name.
const Prefix = "compare/"

// columnNames are the built-in columns in the order of the table: clients, network, clocks, servers.
var columnNames = []string{
	"none", "crash", "pause", "slow-request", "lost-request", "lost-reply", "partition", "client-skew", "server-clock",
	"expiry-race", "failover", "data-loss", "session-expiry", "isolated-server",
}

// column is a scenario file. Each lock fills in what that omits, such as the server.
type column struct {
	name, about string
	word        string // how the user names it
	text        []byte
}

// Columns returns the scenarios of the built-in columns.
func Columns() (all []*scenarios.Scenario) {
	for _, name := range columnNames {
		s, err := scenarios.Parse(Prefix+name, embedded("columns/"+name))
		if err != nil {
			panic(err) // the tests parse every one
		}
		all = append(all, s)
	}
	return all
}

func embedded(name string) []byte {
	text, err := files.ReadFile(name + ".yaml")
	if err != nil {
		panic(err) // the names are constants
	}
	return text
}

// readColumns reads the arguments of the command. Their names follow when a lock has parsed them.
func readColumns(words []string) (all []column, err error) {
	if len(words) == 0 {
		words = columnNames
	}
	for _, word := range words {
		c := column{word: word}
		switch name := strings.TrimPrefix(word, Prefix); {
		case slices.Contains(columnNames, name):
			c.word, c.text = Prefix+name, embedded("columns/"+name)
		case !strings.ContainsAny(word, `./\`):
			return nil, cli.Usage("no fault is named %q: want a .yaml file, or one of %s", word,
				strings.Join(columnNames, ", "))
		default:
			if c.text, err = document.Read(word, "scenario"); err != nil {
				return nil, err
			}
		}
		all = append(all, c)
	}
	return all, nil
}
