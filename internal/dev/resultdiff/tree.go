package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// tree is a version of the project, as a tree object of git.
type tree struct {
	repository string
	id         string
}

// resolve takes a commit, or a directory of a work tree. Equal files give equal ids, and so share a recording.
func resolve(ctx context.Context, version string) (tree, error) {
	info, err := os.Stat(version)
	isDirectory := err == nil && info.IsDir()
	directory := "."
	if isDirectory {
		directory = version
	}
	repository, err := git(ctx, directory, "", "rev-parse", "--show-toplevel")
	if err != nil {
		return tree{}, err
	}
	if !isDirectory {
		id, err := git(ctx, repository, "", "rev-parse", "--verify", "--quiet", version+"^{tree}")
		if err != nil {
			return tree{}, fmt.Errorf("%q is neither a commit nor a directory", version)
		}
		return tree{repository, id}, nil
	}
	id, err := withIndex(ctx, repository, "HEAD", []string{"add", "--all"}, []string{"write-tree"})
	return tree{repository, id}, err
}

// export writes the files of the tree into a directory.
func (t tree) export(ctx context.Context, directory string) error {
	_, err := withIndex(ctx, t.repository, t.id, []string{"checkout-index", "--all", "--prefix", directory + "/"})
	return err
}

// withIndex runs commands of git on a temporary index that starts as base, and returns the output of the last one.
// The user's own index stays as it is.
func withIndex(ctx context.Context, repository, base string, commands ...[]string) (output string, err error) {
	scratch, err := os.MkdirTemp("", "resultdiff")
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(scratch)) }()
	for _, args := range append([][]string{{"read-tree", base}}, commands...) {
		output, err = git(ctx, repository, filepath.Join(scratch, "index"), args...)
		if err != nil {
			return "", err
		}
	}
	return output, nil
}

func git(ctx context.Context, directory, index string, args ...string) (string, error) {
	command := exec.CommandContext(ctx, "git", args...)
	command.Dir = directory
	command.Stderr = os.Stderr
	if index != "" {
		command.Env = append(os.Environ(), "GIT_INDEX_FILE="+index)
	}
	output, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("git %s in %s: %w", args[0], directory, err)
	}
	return strings.TrimSpace(string(output)), nil
}
