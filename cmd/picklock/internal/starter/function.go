package starter

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/internal/base/textfile"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/guest"
)

// function is the job that FILE:FUNCTION or FILE:CLASS.METHOD names.
type function struct {
	file, class, name string
	source            string // of the file
}

const mostSourceBytes = 16 << 20

var functionTarget = regexp.MustCompile(`^(.+\.(?:py|go|java|[cm]?[jt]s)):(?:([\pL\d_$]+)\.)?([\pL_$][\pL\d_$]*)$`)

func initFunction(cmd *cobra.Command, target, runtime string) error {
	parts := functionTarget.FindStringSubmatch(target)
	if parts == nil {
		return cli.Usage("%q: want a Python, Node, Go or Java file and a function, such as app/tasks.py:nightly", target)
	}
	source, err := textfile.Read(parts[1], mostSourceBytes)
	if err != nil {
		return fmt.Errorf("%s: %w", parts[1], err)
	}
	f, outline := function{parts[1], parts[2], parts[3], source}, nodeOutline
	switch filepath.Ext(f.file) {
	case ".py":
		return f.writeDraft(cmd, target, runtime)
	case ".go":
		outline = goOutline
	case ".java":
		outline = javaOutline
	}
	s, err := outline(f)
	if err != nil {
		return err
	}
	s.hasBlanks = true
	return s.write(cmd.OutOrStdout())
}

func (f function) undefined() error {
	return fmt.Errorf("%s defines no function %s; name a top-level function, or CLASS.METHOD", f.file,
		strings.TrimPrefix(f.class+"."+f.name, "."))
}

// firstFree prefers the usual file names. A project's second job gets names of its own.
func firstFree(usual, own starter) starter {
	if _, err := os.Lstat(usual.lock.path); err == nil {
		return own
	}
	return usual
}

func (f function) writeDraft(cmd *cobra.Command, target, runtime string) error {
	out, s := cmd.OutOrStdout(), firstFree(pythonStarterOf("job"), pythonStarterOf("job_"+f.name))
	draft, err := guest.WriteDraft(cmd.Context(), target, runtime, func(warning string) {
		cli.WriteLine(cmd.ErrOrStderr(), "note: ", warning)
	})
	if interrupted := cli.Interrupted(cmd); interrupted != nil {
		return interrupted
	} else if err != nil {
		source.PrintLoadDetail(cmd.ErrOrStderr(), err)
		return err
	}
	for _, line := range draft.Summary {
		cli.WriteLine(out, "", line)
	}
	for _, note := range draft.Notes {
		cli.WriteLine(out, "note: ", note)
	}
	command := []string{"picklock", "run", "--in", s.lock.path}
	if runtime != "" {
		command = append(command, "--runtime", runtime)
	}
	s.lock.text, s.next, s.hasBlanks = draft.Text, []string{visible.Shell(command...)}, !draft.HasWork
	if err := s.write(out); err != nil || draft.HasWork {
		return err
	}
	return cli.Exit(cli.ExitUnknown)
}
