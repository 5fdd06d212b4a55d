package guest

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
)

// unpack writes the files of an archive in testdata, and returns their directory.
func unpack(t *testing.T, name string) string {
	t.Helper()
	archive, err := txtar.ParseFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for _, file := range archive.Files {
		files[file.Name] = string(file.Data)
	}
	return writeTree(t, files)
}

// loadingCases are by key. Each is played twice, on two machines.
var loadingCases = map[string]string{
	"local":       `^redis://redis:6379\n(\+PONG\n){4}--\n.*acquire ok`,
	"environment": `^unset\nown\n--`,
	"entry":       `^stub\n--`,
	"exact":       `^fake\n--\n.*acquire ok`,
	"inert":       `^patched 0\n--\n.*acquire ok`,
	"operators":   `unsupported .*not JSON serializable; .*m.replace has left inert|^\n--\n.*acquire ok`,
	"late":        `unsupported .*m.replace\(.+\) comes after its import`,
	"missing":     `install it.*, or call m.replace\(.absent.\) before the import`,
	"database":    `unsupported .*localhost:5432 is not simulated: driver needs it, so call m.replace\(.driver.\) .*wire/`,
	"subprocess":  `unsupported .*subprocess.* is not simulated; (./)?store(.cjs)? needs it, so call m.replace`,
	"directory":   `^0\nstate 0\n--\n.*acquire ok`,
}

func TestApplicationsLoad(t *testing.T) {
	root := unpack(t, "loading.txtar")
	for _, file := range []string{"lock.py", "lock.mjs"} {
		t.Run(file, func(t *testing.T) {
			s := start(t, prepare(t, File{Path: filepath.Join(root, file)}))
			for key, want := range loadingCases {
				t.Run(key, func(t *testing.T) { s.testTwice(t, key, want) })
			}
			for key, want := range map[string]string{"entry": "stub\nreal", "environment": "unset\nown\nunset\nown"} {
				outcome := s.run(t, key, "lock, wait 1s", "", 1)
				if got := strings.Join(append(printed(outcome, "c1"), printed(outcome, "c2")...), "\n"); got != want {
					t.Errorf("%s: the machines print %q, want %q", key, got, want)
				}
			}
		})
	}
}
