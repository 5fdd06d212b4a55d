package guest

import (
	"os"
	"path/filepath"
	"testing"
)

func TestCorrectLocksAreNotBlamed(t *testing.T) {
	libraries := needLibraries(t)
	for _, c := range []struct {
		file, lock, scenario string
		seeds                uint64
	}{
		{"aside.py", "WithHeartbeat", "slow-grant", 12},
		{"aside.py", "WithCounter", "late-acquire", 12},
		{"unsubscribes.cjs", "lock", "lost-news", 20},
	} {
		t.Run(c.lock, func(t *testing.T) {
			text, err := os.ReadFile(filepath.Join("testdata", c.file))
			if err != nil {
				t.Fatal(err)
			}
			path := writeFile(t, c.file, string(text))
			modules := filepath.Join(filepath.Dir(path), "node_modules")
			if err := os.Symlink(filepath.Join(libraries, "node", "node_modules"), modules); err != nil {
				t.Fatal(err)
			}
			lock := start(t, prepare(t, File{Path: path})).named(c.lock)
			play := player(t, lock)
			for seed := uint64(1); seed <= c.seeds; seed++ {
				scenario := lock.scenario(c.scenario)
				if _, violated := play(scenario, seed); violated == "" {
					continue
				}
				// These locks give no deadline, so a long partition is their one true defect.
				if defect := defectOf(t, lock, scenario, seed); defect != "overlap/outlived/no-deadline" {
					t.Errorf("seed %d is blamed for %s", seed, defect)
				}
			}
		})
	}
}
