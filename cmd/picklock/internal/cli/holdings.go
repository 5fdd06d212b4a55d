package cli

import (
	"context"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/internal/base/outdir"
	"github.com/picklock-dev/picklock/reports"
)

// holdings are what a command has until it ends: the protection of its inputs, and its claims on results.
type holdings struct {
	claimed  []string
	releases []func()
}

type holdingsKey struct{}

// WithHoldings returns the context for one command. The caller calls release when the command has ended.
func WithHoldings(ctx context.Context) (_ context.Context, release func()) {
	h := &holdings{}
	return context.WithValue(ctx, holdingsKey{}, h), func() {
		for _, release := range slices.Backward(h.releases) {
			release()
		}
	}
}

func holdingsOf(cmd *cobra.Command) *holdings { return cmd.Context().Value(holdingsKey{}).(*holdings) }

// Claim is outdir.Claim for as long as the command runs. The command can repeat it.
func Claim(cmd *cobra.Command, dir, name string) error {
	h, result := holdingsOf(cmd), filepath.Join(dir, name)
	if slices.Contains(h.claimed, result) {
		return nil
	}
	release, err := outdir.Claim(dir, name)
	if err != nil {
		return err
	}
	h.claimed, h.releases = append(h.claimed, result), append(h.releases, release)
	return nil
}

// claiming returns a check that also claims the directory that it allows.
func claiming(cmd *cobra.Command, name string, check func(dir string) error) func(dir string) error {
	return func(dir string) error {
		err := check(dir)
		if err != nil {
			return err
		}
		return Claim(cmd, dir, name)
	}
}

// ClaimRun returns a check that claims the directory of one run, unless a file is in the way there.
func ClaimRun(cmd *cobra.Command) func(dir string) error {
	return claiming(cmd, outdir.RunKind, reports.Replaceable)
}
