package document

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestKeepComments(t *testing.T) {
	const next = `# header
defects:
  - name: a
    seeds: 9
  - name: b
    seeds: 2
    reason: "not # a comment"
known: []
`
	for name, test := range map[string]struct{ old, want string }{
		"none":   {"", next},
		"own":    {next, next},
		"alone":  {"# to do\n", "# to do\n" + next},
		"on top": {"# mine\n# header\nknown: []\n", "# mine\n" + next},
		"everywhere": {
			old: `# header
defects: # sorted
  # about b
  - reason: >
      not # a comment
    # about its seeds
    seeds: 1 # rare
    name: b
  # about c
  - name: c # gone
  - {name: a, seeds: 3} # flow
known: []
# last
`,
			want: `# header
defects: # sorted
  - name: a # flow
    seeds: 9
  # about b
  - name: b
    # about its seeds
    seeds: 2 # rare
    reason: "not # a comment"
known: []
# last
# Comments on entries that were removed:
# about c
# gone
`,
		},
	} {
		for _, old := range []string{test.old, strings.ReplaceAll(test.old, "\n", "\r\n"), test.want} {
			got, err := KeepComments(old, next, "name")
			if diff := cmp.Diff(test.want, got); err != nil || diff != "" {
				t.Errorf("%s: %v (-want +got):\n%s", name, err, diff)
			}
		}
	}
}
