package document

import (
	"errors"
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
		pasted := strings.NewReplacer("\n", "\r\n", "seeds: ", "seeds:\u00a0").Replace(test.old)
		for _, old := range []string{test.old, pasted, test.want} {
			got, err := KeepComments(old, next, "name")
			if diff := cmp.Diff(test.want, got); err != nil || diff != "" {
				t.Errorf("%s: %v (-want +got):\n%s", name, err, diff)
			}
		}
	}
}

// FuzzKeepComments checks that comments never change what the next version says.
func FuzzKeepComments(f *testing.F) {
	const next = "defects:\n  - name: a\n    seeds: 9\nknown: []\n"
	f.Add("# top\ndefects: # list\n  # entry\n  - name: a # key\n  - {name: b} # gone\n# end\n")
	f.Fuzz(func(t *testing.T, old string) {
		merged, err := KeepComments(old, next, "name")
		if err != nil {
			return
		}
		var want, got any
		err = errors.Join(Decode([]byte(next), &want, "it"), Decode([]byte(merged), &got, "it"))
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			t.Errorf("%q: %v\n%s", merged, err, diff)
		}
	})
}
