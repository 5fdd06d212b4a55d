package guest

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A wrapper script stands in for Maven; .ci/release uses the real one.
func TestMavenIsAskedOnlyForMissingLibraries(t *testing.T) {
	needRuntime(t, "lock.py") // for a Unix system
	t.Setenv("CLASSPATH", "")
	const answers = "#!/bin/sh\nfor last; do :; done\necho found.jar >\"${last#*=}\"\n"
	for name, c := range map[string]struct{ wrapper, flag, needs, want, detail string }{
		"no library":   {wrapper: "#!/bin/sh\nexit 1\n"},
		"a library":    {wrapper: answers, needs: "found.jar", want: "found.jar"},
		"a wrong flag": {wrapper: answers, flag: "own.jar", needs: "found.jar", detail: "no symbol"},
		"Maven fails":  {wrapper: "#!/bin/sh\necho offline\nexit 1\n", needs: "found.jar", detail: "no symbol\noffline"},
	} {
		t.Run(name, func(t *testing.T) {
			project := filepath.Dir(writeFile(t, "pom.xml", ""))
			if err := os.WriteFile(filepath.Join(project, "mvnw"), []byte(c.wrapper), 0o700); err != nil {
				t.Fatal(err)
			}
			f := File{Path: filepath.Join(project, "locks", "MyLock.java"), Classpath: c.flag}
			got, err := withLibraries(t.Context(), f, filepath.Join(project, "out"), func(libraries string) error {
				if libraries != c.needs {
					return &LoadError{"it does not compile", "no symbol\n"}
				}
				return nil
			})
			if failure, failed := errors.AsType[*LoadError](err); failed {
				if detail := strings.TrimSpace(failure.Detail); detail != c.detail {
					t.Errorf("got %q, want %q", detail, c.detail)
				}
			} else if err != nil || got != c.want || c.detail != "" {
				t.Errorf("got %q and %v, want %q or %q", got, err, c.want, c.detail)
			}
		})
	}
}
