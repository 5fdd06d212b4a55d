// Package fixes has a broken and a repaired program for each of the most frequent defects.
package fixes

import (
	"embed"
	"strings"
)

//go:embed examples/*.py
var examples embed.FS

// Module is the name of the Python module with the example of a defect.
func Module(defect string) string { return strings.NewReplacer("/", "_", "-", "_").Replace(defect) }

// Example is the functions broken and repaired of a defect, indented; "" if it has none.
func Example(defect string) string {
	source, err := examples.ReadFile("examples/" + Module(defect) + ".py")
	if err != nil {
		return ""
	}
	var text strings.Builder
	_, functions, _ := strings.Cut(string(source), "\n\n\n") // after the imports
	for line := range strings.Lines(strings.ReplaceAll(functions, "\n\n\n", "\n\n")) {
		if line != "\n" {
			text.WriteString("    ")
		}
		text.WriteString(line)
	}
	return text.String()
}
