package scenarios

import (
	"bytes"
	"testing"
)

func TestNewRunSavesItsTiming(t *testing.T) {
	const common = "name: s\nclients: 2\nprogram: {others: [lock, unlock]}\nheal: 1s\nuntil: 9s\n"
	for _, c := range []struct {
		text       string
		want       int
		keepsLines bool
	}{
		{common + "faults: [crash c1 silent at 5ms]", 0, true},
		{common + "faults: |\n  drop 1%", LossTiming, true},
		{common + "swarm: drop", LossTiming, true},
		{common + "implementations: {mine: {faults: [drop 1%]}}", LossTiming, true},
		{common + "faults: [drop 1%]\ntiming: 2", MeasuredTiming, true},
		{common + "faults: [drop 1%]\ntiming: 0", LossTiming, false},
		{"{name: s, clients: 2, program: {others: [try, unlock]}, until: 9s, faults: [drop 1%]}", LossTiming, false},
	} {
		file, err := Parse("s.yaml", []byte(c.text))
		if err != nil {
			t.Fatal(err)
		}
		run := file.ForNewRun()
		saved, err := Parse("s.yaml", run.Text)
		if err != nil || run.Timing != c.want || !bytes.Equal(saved.YAML(), run.YAML()) ||
			bytes.HasPrefix(run.Text, file.Text) != c.keepsLines {
			t.Errorf("%s\nhas timing %d, and is saved as\n%s\n%v", c.text, run.Timing, run.Text, err)
		}
	}
}
