package scenarios

import (
	"embed"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
)

// Files are chosen by their names before they are parsed, which must lose no scenario and no variant.
func TestMatchingFindsEveryName(t *testing.T) {
	lock := impl.Entry{Library: true, Backend: RedisMachine, Guarantees: impl.Guarantees{ReadWrite: true, Keys: 2}}
	suiteMatching := func(part string) []*Scenario { return SuiteMatching(part, lock, 1, time.Second) }
	for _, matching := range []func(string) []*Scenario{LibraryMatching, suiteMatching} {
		all := scenarioNames(matching(""))
		for _, part := range []string{all[0], all[len(all)-1], "n-read", "-keys", "ntenti", "no such name"} {
			want := slices.DeleteFunc(slices.Clone(all), func(name string) bool { return !strings.Contains(name, part) })
			if got := scenarioNames(matching(part)); !slices.Equal(got, want) {
				t.Errorf("%q: got %v, want %v", part, got, want)
			}
		}
	}
}

func TestFilesHaveTheNamesOfTheirScenarios(t *testing.T) {
	for folder, files := range map[string]embed.FS{"library": library, "suite": suite, "jobs": suite, "loops": suite} {
		for _, name := range embeddedNames(files, folder) {
			text, err := files.ReadFile(folder + "/" + name + ".yaml")
			if err != nil || !slices.Contains(strings.Split(string(text), "\n"), "name: "+name) {
				t.Errorf("%s/%s.yaml has another name: %v", folder, name, err)
			}
		}
	}
}

func scenarioNames(all []*Scenario) (names []string) {
	for _, s := range all {
		names = append(names, s.Name)
	}
	return names
}
