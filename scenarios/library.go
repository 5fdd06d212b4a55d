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
func Library() []*Scenario { return LibraryMatching("") }

// LibraryMatching returns those of Library whose names contain a text. It parses no other file.
func LibraryMatching(part string) []*Scenario {
	matches := func(name string) bool { return strings.Contains(name, part) }
	all := embedded(library, "library", matches, Parse)
	for _, s := range all {
		s.Source = ""
	}
	slices.SortFunc(all, func(a, b *Scenario) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// embeddedNames lists the scenarios of a folder that is part of the program. Each file has the name of its scenario.
func embeddedNames(files embed.FS, folder string) (names []string) {
	entries, err := files.ReadDir(folder)
	if err != nil {
		panic(err) // the folder is a constant
	}
	for _, entry := range entries {
		names = append(names, strings.TrimSuffix(entry.Name(), ".yaml"))
	}
	return names
}

// embedded reads the wanted scenarios of such a folder, except those that parse to nil.
func embedded(
	files embed.FS, folder string, isWanted func(name string) bool,
	parse func(file string, text []byte) (*Scenario, error),
) []*Scenario {
	var all []*Scenario
	for _, name := range embeddedNames(files, folder) {
		if !isWanted(name) {
			continue
		}
		var s *Scenario
		text, err := files.ReadFile(folder + "/" + name + ".yaml")
		if err == nil {
			s, err = parse(name+".yaml", text)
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
	meant := near.Meant(word, embeddedNames(library, "library"))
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
