package guest

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Imports inside functions and for type checking count too: they hide a cycle from Python, not from a reader.
func TestPythonShimHasNoImportCycle(t *testing.T) {
	files, _ := fs.Glob(shims, "shims/python/picklock_shim/*.py")
	statement := regexp.MustCompile(`(?m)^ *from \.(\w*) import ([\w, ]+)`)
	imports := map[string][]string{}
	for _, file := range files {
		text, _ := fs.ReadFile(shims, file)
		name := strings.TrimSuffix(path.Base(file), ".py")
		for _, match := range statement.FindAllStringSubmatch(string(text), -1) {
			if match[1] != "" {
				match[2] = match[1]
			}
			imports[name] = append(imports[name], strings.Split(strings.TrimSpace(match[2]), ", ")...)
		}
	}
	var follow func(chain []string)
	follow = func(chain []string) {
		for _, next := range imports[chain[len(chain)-1]] {
			if slices.Contains(chain, next) {
				t.Fatalf("%s imports %s", strings.Join(chain, " imports "), next)
			}
			follow(append(chain, next))
		}
	}
	for name := range imports {
		follow([]string{name})
	}
	if !slices.Contains(imports["calls"], "coroutines") {
		t.Errorf("imports were missed: %v", imports)
	}
}
