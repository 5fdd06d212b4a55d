package guest

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// FrameworkCache remembers that the frameworks of a file can be reused, since finding that out takes two more guests.
// It only saves time, so a record that cannot be read or written is as good as none.
type FrameworkCache struct {
	file   string // "" = there is no cache
	launch Launch
	build  string
}

type frameworkRecord struct {
	Sources []string
	Notes   string
	// Sum covers the other fields, and all that the check has depended on.
	Sum string
}

// FrameworkCache returns the cache for a launch that Prepare has made. build identifies this program.
func (l Launch) FrameworkCache(build string) FrameworkCache {
	directory, err := os.UserCacheDir()
	if _, shares := l.Unshared(); err != nil || shares { // whether it shares is checked first, each time
		return FrameworkCache{launch: l}
	}
	name := fmt.Sprintf("%.8x.json", sha256.Sum256([]byte(l.Path)))
	return FrameworkCache{filepath.Join(directory, "picklock", "frameworks", name), l, build}
}

// Recall returns the launch that reuses frameworks, and the file's sources. If anything has changed since Keep, it
// returns the launch as it was, and no sources.
func (c FrameworkCache) Recall() (Launch, []string) {
	var r frameworkRecord
	text, err := os.ReadFile(c.file)
	if err != nil || json.Unmarshal(text, &r) != nil || r.Sum != c.sum(r) ||
		disk.ReplaceText(c.notesFile(), r.Notes) != nil {
		return c.launch, nil
	}
	return c.launch.withFrameworks("reuse"), r.Sources
}

// Keep takes the result of WithLoadedFrameworks.
func (c FrameworkCache) Keep(checked Launch, sources []string) {
	notes, err := os.ReadFile(c.notesFile())
	if err != nil || c.file == "" || !checked.reusesFrameworks() || os.MkdirAll(filepath.Dir(c.file), 0o700) != nil {
		return
	}
	r := frameworkRecord{Sources: sources, Notes: string(notes)}
	r.Sum = c.sum(r)
	text, _ := json.Marshal(r) // it has only strings
	_ = disk.ReplaceText(c.file, string(text))
}

// notesFile is where frameworks.py in the shim records the imports.
func (c FrameworkCache) notesFile() string { return filepath.Join(c.launch.Scratch, "frameworks") }

func (c FrameworkCache) sum(r frameworkRecord) string {
	variables := slices.DeleteFunc(os.Environ(), func(v string) bool {
		name, _, _ := strings.Cut(v, "=")
		return slices.Contains([]string{"_", "OLDPWD", "SHLVL"}, name) || strings.HasPrefix(name, "PICKLOCK_")
	})
	slices.Sort(variables)
	directory, _ := os.Getwd()
	sum := sha256.New()
	fmt.Fprintf(sum, "%q %q %q %q", c.build, directory, variables, r.Notes)
	for _, file := range append([]string{c.launch.Args[0], c.launch.Path}, r.Sources...) {
		fmt.Fprintf(sum, "%q %s", file, campaign.BuildOf("", file).Sum)
	}
	return fmt.Sprintf("%x", sum.Sum(nil))
}
