package guest

import (
	"slices"
	"strings"
	"testing"
)

func TestJavaRaisesOnce(t *testing.T) {
	const want = "java.lang.IllegalStateException: no region; caused by java.lang.NumberFormatException: " +
		`For input string: "eu" (Failures.java:10)`
	s := start(t, prepare(t, File{Path: "testdata/jvm/Failures.java"}))
	for _, c := range []struct {
		subjects, stages string
		verb             string // "" if nothing is to be reported
		call             int64
	}{
		{"Lock Job Leader", "load", "abort", 0},
		{"Lock Job Leader", "construct", "raised", 1},
		{"Job Leader", "call", "raised", 2},
		{"Lock Job Leader", "thread periodic async", "raised", 0},
		{"Leader", "stop", "raised", 0},
		{"Lock Job", "stop handled work", "", 0},
	} {
		for name := range strings.FieldsSeq(c.subjects) {
			for stage := range strings.FieldsSeq(c.stages) {
				got := s.failuresAt(t, name, stage)
				reported := len(got) == 1 && got[0].verb == c.verb && got[0].id == c.call && got[0].text == want &&
					strings.HasSuffix(strings.Split(got[0].detail, "\n")[1], "/Failures.java:12")
				if !reported && (c.verb != "" || len(got) > 0) {
					t.Errorf("%s, %s: got %+v", name, stage, got)
				}
			}
		}
	}
	s.Locks = []Lock{s.named("Lock")}
	s.testTwice(t, "call", `acquire info .*IllegalStateException: no region`)
	if lines := printed(s.run(t, "prints", "lock", "", 1), "c1"); len(lines) != 3 || len(lines[1]) > 64<<10 {
		t.Errorf("a megabyte of output gives %.40q", lines)
	}
}

// failuresAt constructs, calls and cancels a class of Failures.java.
func (s subject) failuresAt(t *testing.T, name, stage string) []action {
	t.Helper()
	verbs := map[string][2]string{"Lock": {"new", "lock"}, "Job": {"newjob", "run"}, "Leader": {"newleader", "lead"}}[name]
	actions, err := s.offstage(newEvent(verbs[0], 1, encode(name), "1000000", "1", "redis:6379", encode(stage)),
		newEvent("call", 2, "1", verbs[1], "-1", "1000000", "1", encode(stage)), newEvent("cancel", 2, "now"))
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(actions, func(a action) bool { return a.verb != "raised" && a.verb != "abort" })
}
