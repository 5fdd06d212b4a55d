package repairs

import (
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker/explain/repair"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// explains reports whether "picklock explain" shows the excerpt for a defect.
func (e excerpt) explains(d defect) bool {
	return slices.ContainsFunc(repair.Excerpts(d.Name), func(shown repair.Excerpt) bool { return shown.ID == e.name })
}

func TestVariantsFailWithTheirExcerpts(t *testing.T) {
	long.ForChange(t)
	m := newModule(t)
	for _, e := range excerpts {
		for _, v := range e.variants {
			for _, s := range settingsOf(e.lock) {
				hidesLateReply := s == shortTimeout && strings.Contains(v.scenarios, "late-reply")
				if !long.IsRelease() && s != usual && !hidesLateReply {
					continue
				}
				t.Run(v.name+"/"+s.name, func(t *testing.T) {
					r := m.run(t, testOf(v.name, s), v.scenariosIn(s)...)
					if exceptions[v.name+"/"+s.name] {
						if r.ExitCode != 0 {
							t.Errorf("it is listed as an exception, and has the exit code %d", r.ExitCode)
						}
					} else if r.ExitCode != 1 || !slices.ContainsFunc(r.Defects, e.explains) {
						t.Errorf("exit code %d, and no defect with the excerpt %q: %+v", r.ExitCode, e.name, r.Defects)
					}
				})
			}
		}
	}
}

func TestModelLocksPassInEachSetting(t *testing.T) {
	long.ForRelease(t)
	m := newModule(t)
	for _, lock := range []struct{ directory, name string }{{renewed, "Renewed"}, {queue, "Queue"}} {
		for _, s := range settingsOf(lock.directory) {
			t.Run(lock.name+s.name, func(t *testing.T) {
				if r := m.run(t, testOf(lock.name, s)); r.ExitCode != 0 {
					t.Errorf("exit code %d:\n%s", r.ExitCode, r.output)
				}
			})
		}
	}
}

// scenariosIn leaves out the one that the suite does not have for a short lease.
func (v variant) scenariosIn(s setting) []string {
	return slices.DeleteFunc(strings.Fields(v.scenarios), func(name string) bool {
		return name == "late-reply" && s.name == "1s"
	})
}
