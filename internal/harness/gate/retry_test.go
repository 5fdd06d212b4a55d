package gate

import (
	"os"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

const lock = "redis/setnx-px"

// campaignOf has a holder that loses its key to a third party if faulty is set. That stands for a bug and its fix.
func campaignOf(t *testing.T, faulty bool) *campaign.Campaign {
	t.Helper()
	text := "name: edit\nseeds: 2\nclients: 2\nlock: {lease: 5s}\nuntil: 9s\nprogram:\n" +
		"  c1: [lock, work 2s, unlock]\n  c2: [wait 1s, lock, work 2s, unlock]\n"
	if faulty {
		text += "faults: [restart redis empty at 500ms]\n"
	}
	s, err := scenarios.Parse("edit.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return &campaign.Campaign{Scenarios: []*scenarios.Scenario{s}, Implementations: []string{lock}, NameDefects: true}
}

func TestEditLoop(t *testing.T) {
	out := t.TempDir()
	for _, step := range []struct {
		name, program string
		faulty        bool
		seeds         int
		want          []FailureState
	}{
		{"the first run", "a", true, 2, nil},
		{"no edit", "a", true, 2, []FailureState{StillFails}},
		{"another program", "b", false, 2, nil},
		{"too few seeds", "a", false, 1, []FailureState{Passes}},
		{"all seeds", "a", false, 2, []FailureState{Passes, Fixed}},
		{"once more", "a", false, 2, nil},
	} {
		file, err := openFailures(out, step.program, lock)
		if err != nil {
			t.Fatal(err)
		}
		c, got := campaignOf(t, step.faulty), []FailureState(nil)
		c.Seeds = scenarios.SeedsUpTo(step.seeds)
		file.retry(t.Context(), c, func(r LastFailure) { got = append(got, r.State) })
		rows, err := c.Run(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		gone, err := file.update(rows, decide.Rows(rows, decide.Options{}).Defects)
		for _, r := range gone {
			got = append(got, r.State)
		}
		if err != nil || !slices.Equal(got, step.want) {
			t.Errorf("%s: got %q and %v, want %q", step.name, got, err, step.want)
		}
	}
}

func TestStoredFile(t *testing.T) {
	const entry = `[{"name": "a/b/c", "scenario": "s", "seed": 3, "later": true}]`
	out := t.TempDir()
	file, _ := openFailures(out, "a", lock)
	if file.save([]failure{{}}) != nil {
		t.Fatal("the file cannot be written")
	}
	for _, test := range []struct {
		text  string
		valid bool
	}{{entry, true}, {"\ufeff" + entry + "\r\n", true}, {entry[:20], false}, {"", false}, {`[{"name": "a"}]`, false}} {
		if err := os.WriteFile(file.path, []byte(test.text), 0o666); err != nil {
			t.Fatal(err)
		}
		if read, err := openFailures(out, "a", lock); (err == nil) != test.valid || (len(read.failures) == 1) != test.valid {
			t.Errorf("%q gives %v and %v", test.text, read.failures, err)
		}
	}
}

func TestFoldedDefectIsNotNew(t *testing.T) {
	c := campaignOf(t, false)
	rows, err := c.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defect := func(name, under string) decide.Defect {
		d := decide.Defect{Row: rows[0], Status: decide.New, Under: under}
		d.Name, d.Seed = name, 1
		return d
	}
	for remaining, want := range map[string]FailureState{"a/b/folded": Fixed, "a/b/other": Absent} {
		out := t.TempDir()
		file, _ := openFailures(out, "a", lock)
		if _, err := file.update(rows, []decide.Defect{defect("a/b/c", ""), defect("a/b/folded", "a/b/c")}); err != nil {
			t.Fatal(err)
		}
		file, _ = openFailures(out, "a", lock)
		gone, err := file.update(rows, []decide.Defect{defect(remaining, "")})
		if err != nil || !slices.Equal(gone, []LastFailure{{lock, "a/b/c", want}}) {
			t.Errorf("with %s: got %v and %v, want %q", remaining, gone, err, want)
		}
	}
}
