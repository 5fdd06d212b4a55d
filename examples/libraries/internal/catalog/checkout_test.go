package catalog

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/picklock-dev/picklock/internal/dev/long"
)

func TestEnvironmentOutlivesLinkToPython(t *testing.T) {
	long.Program(t, "python3")
	direct, err := installCommands(Python)
	if err != nil {
		t.Fatal(err)
	}
	link := filepath.Join(t.TempDir(), "python3")
	if err := os.Symlink(direct[0][0], link); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", filepath.Dir(link))
	commands, err := installCommands(Python)
	if err != nil {
		t.Fatal(err)
	}
	environment := t.TempDir()
	if err := Run(environment, append(commands[0], "--without-pip")...); err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(link); err != nil {
		t.Fatal(err)
	}
	if err := Run(environment, "bin/python", "-c", ""); err != nil {
		t.Error(err)
	}
}
