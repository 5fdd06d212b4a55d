package scenarios

import (
	"strings"
	"testing"
)

func TestOnlyTiming3SelectsAnything(t *testing.T) {
	const common = "name: s\nclients: 2\nprogram: {others: [try, unlock]}\n"
	written := func(line string) string {
		s, err := Parse("s.yaml", []byte(common+line))
		if err != nil {
			return err.Error()
		}
		if s.DefaultZooKeeper != (line == "timing: 3") {
			t.Errorf("%q: DefaultZooKeeper is %v", line, s.DefaultZooKeeper)
		}
		return string(s.YAML())
	}
	ignored := []string{"timing: 1", "timing: 2", "real-timing: true", "resend-jitter: true", "stagger-failures: true"}
	for _, line := range ignored {
		if got, want := written(line), written(""); got != want {
			t.Errorf("%q is written as\n%s\nwant\n%s", line, got, want)
		}
	}
	for line, want := range map[string]string{"timing: 3": "\ntiming: 3\n", "timing: 4": `timing "4": want 3`} {
		if got := written(line); !strings.Contains(got, want) {
			t.Errorf("%q gives\n%s\nwant %q in it", line, got, want)
		}
	}
}
