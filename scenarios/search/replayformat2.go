package search

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/picklock-dev/picklock/scenarios"
)

// format2 reads the replay files that only name their scenario: a built-in one, or the file beside them.
type format2 struct{ scenario string }

// retiredSettings had one value each, which switched on what every run now does. Scripts can have them too.
var retiredSettings = map[string]string{"idle-rounds": "skipped", "reply-timeout": "reached"}

// cutByPace stood for an earlier rule by which a flood ended a run. It is read as cutAtShare.
const cutByPace = "cut-short"

// lines are replayLines with those that only this format has.
func (f *format2) lines() []replayLine {
	before := func(all []replayLine, key string, more ...replayLine) []replayLine {
		return slices.Insert(all, slices.IndexFunc(all, func(l replayLine) bool { return l.key == key }), more...)
	}
	all := before(slices.Clone(replayLines), "implementation", replayLine{
		key: "scenario", example: "dead-record", read: f.readScenario,
	})
	return before(all, flood, retiredLine("idle-rounds"), retiredLine("reply-timeout"))
}

func retiredLine(key string) replayLine {
	return replayLine{key: key, example: retiredSettings[key], optional: true, read: func(_ *Replay, value string) error {
		if value != retiredSettings[key] {
			return fmt.Errorf("want %s", retiredSettings[key])
		}
		return nil
	}}
}

func (f *format2) readScenario(_ *Replay, value string) error {
	if value != scenarios.ScenarioFile && !scenarios.IsName(value) {
		return fmt.Errorf("want the name of a scenario, or %s for the file beside this one", scenarios.ScenarioFile)
	}
	f.scenario = value
	return nil
}

// load gives the replay of a file its scenario.
func (f *format2) load(r *Replay, file string) (err error) {
	word := f.scenario
	if word == scenarios.ScenarioFile {
		word = filepath.Join(filepath.Dir(file), word)
	} else {
		r.Caveats = append(r.Caveats,
			"the file only names the built-in scenario "+word+", which may have changed since it was written")
	}
	r.Scenario, err = scenarios.Load(word)
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	return nil
}
