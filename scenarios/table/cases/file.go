package cases

import (
	"fmt"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/usage"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/table/moment"
)

// IsCase reports whether a word is meant as a case of a built-in column, such as pause/after/waiter/acquire-1.
func IsCase(word string) bool {
	column, rest, _ := strings.Cut(word, "/")
	_, err := os.Stat(word)
	return slices.Contains(Names, column) && rest != "" && !strings.Contains(rest, ".") && err != nil
}

// File writes such a case as a scenario file, which fits any lock.
func File(word string) ([]byte, error) {
	column, name, _ := strings.Cut(word, "/")
	name, isControl := strings.CutSuffix(name, "/"+controlSuffix)
	text := embedded(column)
	switch {
	case name == mixed && isControl:
		return []byte(without(text, "compare", "faults")), nil
	case name == mixed:
		return []byte(without(text, "compare")), nil
	}
	forms, err := readForms(text)
	if err != nil {
		return nil, err
	}
	var names []string
	for _, f := range forms {
		names = append(names, f.name.Value)
	}
	for _, f := range forms {
		if d := f.findDraw(name); d != nil {
			settings := fmt.Appendf(nil, "heal: %s\n%s", d.heal, without(text, "heal"))
			if n := d.past.idleConnections; n > 0 {
				settings = fmt.Appendf(settings, "idle-connections: %d\n", n)
			}
			return d.concrete().forCase(isControl).file(word, d.concreteSituation(), d.target(), settings), nil
		}
		for _, s := range f.situations {
			if m, has := f.forCase(isControl).find(&s, name); has {
				return f.forCase(isControl).file(word, &s, m, text), nil
			}
		}
	}
	if slices.Contains(names, name) {
		return nil, usage.Errorf("%s is a form with several cases: name one that the page of compare lists, "+
			"or the whole column %s", word, column)
	}
	return nil, usage.Errorf("%s has no case %q: want one that the page of compare lists; its forms are %s", column, name,
		strings.Join(append(names, mixed), ", "))
}

// forCase leaves out the faults of the form if the case is a control.
func (f *form) forCase(isControl bool) *form {
	if !isControl {
		return f
	}
	control := *f
	control.stage, control.faults = nil, nil
	return &control
}

func (f *form) find(s *situation, name string) (m moment.Moment, has bool) {
	group := path.Join(f.name.Value, s.name)
	if !f.hasMoments() {
		return m, name == group
	}
	m, valid := moment.Parse(path.Base(name))
	return m, valid && path.Dir(name) == group && f.applies(s, m)
}

func (f *form) file(word string, s *situation, m moment.Moment, column []byte) []byte {
	const longestName = 64
	name := strings.ReplaceAll(word, "/", "-")
	text := fmt.Appendf(nil, "name: %s\nabout: The case %s.\n", name[:min(len(name), longestName)], word)
	if f.server != "" {
		text = fmt.Appendf(text, "server: %s\n", f.server)
		column = []byte(without(column, "server"))
	}
	if f.needs != "" {
		text = fmt.Appendf(text, "needs: %s\n", f.needs)
	}
	if f.needs == sharedHandle {
		text = fmt.Appendf(text, "threads: %s\n", scenarios.SameHandle)
	}
	if f.replicas > 0 {
		text = fmt.Appendf(text, "replicas: %d\n", f.replicas)
		column = []byte(without(column, "replicas"))
	}
	if f.syncLimit > 0 {
		text = fmt.Appendf(text, "sync-limit: %d\n", f.syncLimit)
	}
	if f.syncTimeout > 0 {
		text = fmt.Appendf(text, "sync-timeout: %s\n", quantity.Literal(f.syncTimeout))
	}
	text = append(text, s.workload...)
	if lines := slices.Concat(s.faults, f.stageFaults(), f.at(s, m)); len(lines) > 0 {
		text = fmt.Appendf(text, "faults: |\n  %s\n", strings.Join(lines, "\n  "))
	}
	return append(text, without(column, "name", "about", "clients", "program", "faults", "compare")...)
}

// without removes keys from a built-in file, in which a key's further lines are indented.
func without(text []byte, keys ...string) string {
	var kept strings.Builder
	key := ""
	for line := range strings.Lines(string(text)) {
		if line[0] != ' ' {
			key, _, _ = strings.Cut(line, ":")
		}
		if !slices.Contains(keys, key) {
			kept.WriteString(line)
		}
	}
	return kept.String()
}
