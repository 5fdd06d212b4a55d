package plots

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/textfile"
)

// CaptionsFile has what figures for paper do not say by themselves.
const CaptionsFile = "captions.txt"

const largestCaptionsFile = 16 << 20

// caption is the entry of a figure that was just drawn. One for a screen has no text, since it shows its own.
type caption struct{ figure, text string }

var blankLines = regexp.MustCompile(`\n\s*\n`)

// updateCaptions replaces the entries of the given figures. It keeps all others, since their figures are still in the
// directory, and may have their notes nowhere else. It reads one file and writes its next version.
func updateCaptions(file, next string, captions []caption) error {
	if len(captions) == 0 {
		return nil
	}
	old := ""
	if _, err := os.Stat(file); !errors.Is(err, fs.ErrNotExist) {
		if old, err = textfile.Read(file, largestCaptionsFile); err != nil {
			return fmt.Errorf("cannot update %s: %w", file, err)
		}
	}
	var entries []string
	for _, entry := range blankLines.Split(textfile.Clean(old), -1) {
		entry = strings.TrimSpace(entry)
		replaced := slices.ContainsFunc(captions, func(c caption) bool { return strings.HasPrefix(entry, c.figure+":") })
		if entry != "" && !replaced {
			entries = append(entries, entry+"\n\n")
		}
	}
	for _, c := range captions {
		if c.text != "" {
			entries = append(entries, c.figure+": "+c.text+"\n\n")
		}
	}
	if len(entries) == 0 && old == "" {
		return nil
	}
	return disk.WriteFile(next, disk.Text(strings.Join(entries, "")))
}
