package reports

import (
	"fmt"
	"net/url"
	"os"
	"path/filepath"

	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/reports/spacetime"
)

// Origin has what the page of a run says about its place. Paths are relative to where the user ran picklock.
type Origin struct {
	// Command repeats the run; "" = there is none.
	Command string
	// Listing is the page that lists the run; "" = none does.
	Listing string
	// Shrunk says that the shrunk run is written into its subdirectory next.
	Shrunk bool
}

// addTo completes the page in a draft, once its directory is known.
func (o Origin) addTo(draft, dir string) error {
	var links []spacetime.Link
	_, notShrunk := os.Stat(filepath.Join(filepath.Dir(dir), pageFile))
	if filepath.Base(dir) == shrunkFolder && notShrunk == nil {
		links = append(links, spacetime.Link{Address: "../" + pageFile, Text: "Run before shrinking"})
	}
	if o.Shrunk {
		links = append(links, spacetime.ShrunkLink)
	}
	if o.Listing != "" {
		relative, err := filepath.Rel(dir, o.Listing)
		if err != nil {
			return err
		}
		address := url.URL{Path: filepath.ToSlash(relative)}
		links = append(links, spacetime.ListingLink(address.String()))
	}
	file := filepath.Join(draft, pageFile)
	page, err := os.ReadFile(file)
	if err != nil {
		return fmt.Errorf("%s: %w", pageFile, disk.Plain(err))
	}
	return disk.Plain(os.WriteFile(file, spacetime.WithOrigin(page, links, o.Command), 0o666))
}

// PageLines are the lines that tell a user where the pages of the run in a directory are.
func PageLines(dir string) []string {
	lines := []string{"report: " + filepath.Join(dir, pageFile)}
	porcupine := filepath.Join(dir, searchFile)
	_, err := os.Stat(porcupine)
	if err == nil {
		lines = append(lines, "Porcupine's page: "+porcupine)
	}
	return lines
}
