package scenarios

import (
	"embed"
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/document"
	"github.com/picklock-dev/picklock/internal/base/near"
)

//go:embed library/*.yaml
var library embed.FS

// Library returns the scenarios that come with the program, sorted by name.
func Library() []*Scenario {
	all := embedded(library, "library", Parse)
	for _, s := range all {
		s.Source = ""
	}
	slices.SortFunc(all, func(a, b *Scenario) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// embedded reads the scenarios of a folder that is part of the program, except those that parse to nil.
func embedded(files embed.FS, folder string, parse func(name string, text []byte) (*Scenario, error)) []*Scenario {
	entries, err := files.ReadDir(folder)
	if err != nil {
		panic(err) // the folder is a constant
	}
	var all []*Scenario
	for _, entry := range entries {
		var s *Scenario
		text, err := files.ReadFile(folder + "/" + entry.Name())
		if err == nil {
			s, err = parse(entry.Name(), text)
		}
		if err != nil {
			panic(fmt.Sprintf("a built-in scenario is invalid: %v", err)) // the tests parse every one
		}
		if s != nil {
			all = append(all, s)
		}
	}
	return all
}

// LibraryText returns the file of a scenario that comes with the program.
func LibraryText(name string) ([]byte, error) { return library.ReadFile("library/" + name + ".yaml") }

// Load finds a scenario: by name among those that come with the program, or by path when the word has a slash or ends
// in .yaml or .yml.
func Load(word string) (*Scenario, error) {
	if isPath(word) {
		return loadFile(word)
	}
	if text, err := LibraryText(word); err == nil {
		s, err := Parse(word+".yaml", text)
		if err == nil {
			s.Source = ""
		}
		return s, err
	}
	var names []string
	for _, s := range Library() {
		names = append(names, s.Name)
	}
	meant := near.Meant(word, names)
	if meant != "" {
		meant += " "
	}
	return nil, fmt.Errorf("no scenario is named %q: %ssee \"picklock list\", or name the path of a .yaml file", word,
		meant)
}

func isPath(word string) bool {
	lower := strings.ToLower(word)
	return strings.ContainsAny(word, "/\\") || strings.HasSuffix(lower, ".yaml") || strings.HasSuffix(lower, ".yml")
}

func loadFile(name string) (*Scenario, error) {
	text, err := document.Read(name, "scenario")
	if err != nil {
		return nil, err
	}
	return Parse(name, text)
}
