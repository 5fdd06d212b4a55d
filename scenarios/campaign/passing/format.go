package passing

import (
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/document"
)

// Section is the value of the YAML key "passing", in a baseline or in a file of its own.
type Section []struct {
	Implementation, Scenario, Edition, Checksum document.Text
	// Steps has the disturbances under which each step passed.
	Steps map[string][]string
}

// Records validates a section of a file. An error starts with the line and the column.
func (s Section) Records(file string) (all Records, err error) {
	for _, entry := range s {
		r := &Record{Implementation: entry.Implementation.Value, Scenario: entry.Scenario.Value, File: file}
		for step, disturbances := range entry.Steps { // order-free: Add sorts
			for _, d := range disturbances {
				r.Add(Case{step, d})
			}
		}
		at := cmp.Or(entry.Implementation, entry.Scenario, entry.Checksum, document.Text{Line: 1, Column: 1})
		switch r.Edition, err = strconv.Atoi(entry.Edition.Value); {
		case err != nil || entry.Checksum.Value != r.checksum():
			return nil, document.At(at, errors.New("this record of passing cases does not match its checksum"))
		case all.Find(r.Implementation, r.Scenario) != nil:
			return nil, document.At(at, errors.New("this record of passing cases is listed twice"))
		}
		all = append(all, r)
	}
	return all, nil
}

// checksum shows a lost line or a mistyped word, which would otherwise switch off the check of those cases.
func (r *Record) checksum() string {
	sum := crc32.NewIEEE()
	fmt.Fprintf(sum, "%s\n%s\n%d\n", r.Implementation, r.Scenario, r.Edition)
	for _, c := range r.cases {
		fmt.Fprintf(sum, "%s\n%s\n", c.Step, c.Disturbance)
	}
	return fmt.Sprintf("crc32-%08x", sum.Sum32())
}

// String formats the key "passing" with its section. It is empty if there are no records.
func (all Records) String() string {
	if len(all) == 0 {
		return ""
	}
	var text strings.Builder
	text.WriteString("# Written by picklock; do not edit. The test fails if one of these cases no longer passes.\n")
	text.WriteString("passing:\n")
	for _, r := range all {
		fmt.Fprintf(&text, "  - implementation: %s\n    scenario: %s\n    edition: %d\n    checksum: %s\n    steps:\n",
			document.Quote(r.Implementation), document.Quote(r.Scenario), r.Edition, r.checksum())
		var line []string
		for i, c := range r.cases {
			line = append(line, document.Quote(c.Disturbance))
			if i+1 == len(r.cases) || r.cases[i+1].Step != c.Step {
				fmt.Fprintf(&text, "      %s: [%s]\n", document.Quote(c.Step), strings.Join(line, ", "))
				line = nil
			}
		}
	}
	return text.String()
}
