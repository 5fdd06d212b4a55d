package main

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/outdir"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/reports/index"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

var resultKind = outdir.Kind{
	Name: "result", Files: []string{index.ResultFile}, Volatile: true,
	Recognize: outdir.ByMainFile(index.ResultFile, `-result/1"`),
}

// outFolder claims the output directory of a campaign. Without --out, the index can take another name by itself. Each
// shard has a directory of its own in it, so shards can run side by side.
func (r *reporter) outFolder(cmd *cobra.Command) (string, error) {
	out, err := cli.FreeFolder(cmd, cli.OutputFolder, func(out string) error {
		err := r.claim(cmd, out)
		conflict, _ := errors.AsType[*outdir.ConflictError](err)
		if out == cli.OutputFolder {
			r.conflict = conflict
		}
		if conflict == nil || conflict.IsInUse() {
			r.home = cmp.Or(r.home, out)
		}
		return err
	})
	if err == nil && r.resume { // a campaign that is still running must not start again in another directory
		err = cli.Claim(cmd, r.shard.Folder(out), resultKind.Name)
	}
	return out, err
}

func (r *reporter) claim(cmd *cobra.Command, out string) error {
	dir := r.shard.Folder(out)
	err := cmp.Or(campaign.CheckJournal(dir), resultKind.Check(dir))
	if err == nil && cmd.Flags().Changed("out") {
		err = index.Check(out)
	}
	if err != nil || r.resume {
		return err
	}
	return cli.Claim(cmd, dir, resultKind.Name)
}

func readResult(dir string) (*ci.Campaign, error) {
	text, err := os.ReadFile(filepath.Join(dir, index.ResultFile))
	if err != nil {
		return nil, err
	}
	return ci.ReadJSON(bytes.NewReader(text))
}

// clearCampaign makes room for a new campaign. An unfinished one is set aside, so that it can still be resumed.
func (r *reporter) clearCampaign(errOut io.Writer) error {
	dir := r.shard.Folder(r.out)
	result, err := readResult(dir)
	isFinished := err == nil && (result.Stopped || result.Complete && result.OutOfBudget() == 0)
	journal, err := campaign.ReadJournal(dir)
	if errors.Is(err, campaign.ErrNoJournal) || err == nil && (isFinished || journal.Seeds() == 0) {
		return resultKind.Remove(dir)
	}
	previous, err := r.setAside()
	if err == nil {
		command := r.in.Again(r.resumeWords(previous)...)
		cli.WriteLine(errOut, "the unfinished campaign is set aside; resume it with: ", command)
	}
	return err
}

// resumeWords are the arguments that continue the campaign in an output directory.
func (r *reporter) resumeWords(out string) []string {
	words := []string{"run", "--resume"}
	if out != cli.OutputFolder {
		words = append(words, "--out", out)
	}
	if !r.shard.Whole() {
		words = append(words, "--shard", r.shard.String())
	}
	return words
}

// setAside moves the campaign into a new output directory below its own, and returns that.
func (r *reporter) setAside() (string, error) {
	dir := r.shard.Folder(r.out)
	for n := 1; ; n++ {
		target := filepath.Join(dir, fmt.Sprintf("previous-%d", n))
		err := os.Mkdir(target, 0o777)
		if errors.Is(err, os.ErrExist) {
			continue
		}
		if err == nil {
			err = resultKind.Move(dir, r.shard.Folder(target))
		}
		if err == nil {
			err = campaign.MoveJournal(dir, r.shard.Folder(target))
		}
		return target, err
	}
}
