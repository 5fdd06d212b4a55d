package driver_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/reports/ci"
)

func TestResultFormats(t *testing.T) {
	long.ForChange(t)
	if locks, isChild := os.LookupEnv("LOCKS"); isChild {
		for name := range strings.FieldsSeq(locks) {
			t.Run(name, func(t *testing.T) {
				switch name {
				case "sound":
					picklock.Test(t, soundLock())
				case "flawed":
					picklock.Test(t, flawed("code/failed/process"))
				case "misconfigured":
					t.Setenv("PICKLOCK_FAILON", "worst")
					picklock.Test(t, soundLock())
				}
			})
		}
		return
	}
	directory := t.TempDir()
	if err := os.WriteFile(filepath.Join(directory, "overstay.yaml"), []byte(overstay), 0o666); err != nil {
		t.Fatal(err)
	}
	run := func(locks, formats string) string {
		c := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestResultFormats$", "-picklock.seeds=3",
			"-picklock.scenario=overstay.yaml", "-picklock.shrink=0s", "-picklock.result-format="+formats)
		c.Dir, c.Env = directory, append(os.Environ(), "LOCKS="+locks)
		out, _ := c.CombinedOutput()
		return string(out)
	}
	read := func(name string) string {
		text, _ := os.ReadFile(filepath.Join(directory, name))
		return string(text)
	}
	for _, test := range []struct {
		locks                      string
		exit, passed, failed, open int
	}{
		{"sound", 0, 1, 0, 0},
		{"flawed sound", 1, 1, 1, 1},
		{"sound misconfigured", 2, 1, 1, 0},
	} {
		out := run(test.locks, "text,github,json=result.json,junit=junit.xml,text=log.txt")
		result, err := ci.ReadJSON(strings.NewReader(read("result.json")))
		if err != nil {
			t.Fatalf("%s: %v\n%s", test.locks, err, out)
		}
		open := slices.DeleteFunc(result.Defects, func(d ci.Defect) bool { return !d.Fails() })
		if result.ExitCode != test.exit || result.Passed != test.passed || result.Failed != test.failed ||
			len(open) != test.open {
			t.Errorf("%s: want %+v, got:\n%s", test.locks, test, read("result.json"))
		}
		for _, d := range open {
			if read(filepath.Join("picklock-out", d.Problem.Folder, "story.txt")) == "" ||
				!strings.HasPrefix(d.Problem.Command, "go test ") || strings.Count(out, "::error ") != 1 {
				t.Errorf("%s: the defect has %+v, and the output is:\n%s", test.locks, d.Problem, out)
			}
		}
		if strings.Contains(read("junit.xml"), "<failure") != (test.exit != 0) || read("log.txt") == "" {
			t.Errorf("%s: JUnit and the text are:\n%s\n%s", test.locks, read("junit.xml"), read("log.txt"))
		}
	}
	for formats, want := range map[string]string{
		"junit": "write junit=FILE", "xml": "want one of", "json=": "name of a file",
		"json=picklock-out/index.html": "picklock itself writes", "json=r,text=" + directory + "/./r": "name two files",
	} {
		if out := run("sound", formats); !strings.Contains(out, want) || !strings.Contains(out, "FAIL") {
			t.Errorf("%s: want %q in:\n%s", formats, want, out)
		}
	}
}
