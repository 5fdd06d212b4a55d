package compare

import (
	"embed"

	"github.com/picklock-dev/picklock/scenarios/table/cases"
)

//go:embed plots/*.yaml
var files embed.FS

// Prefix is that of the built-in scenarios.
const Prefix = cases.Prefix

func embedded(name string) []byte {
	text, err := files.ReadFile(name + ".yaml")
	if err != nil {
		panic(err) // the names are constants
	}
	return text
}
