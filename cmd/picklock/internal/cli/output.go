package cli

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/visible"
)

// WriteLine writes one line of a text that may have words of others in it.
func WriteLine(w io.Writer, before, text string) {
	fmt.Fprintf(w, "%s%s\n", before, visible.Line(text))
}

// ProgramName is what the user typed to get here.
func ProgramName() string {
	if len(os.Args) > 0 {
		if name := strings.TrimSuffix(filepath.Base(os.Args[0]), ".exe"); name != "" && name != "." {
			return name
		}
	}
	return "picklock"
}
