package main

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
)

// install returns the directory of the subject's project, with its packages in .venv, or "" if it has none.
func (s suiteSubject) install(b *testing.B) string {
	b.Helper()
	if s.project == nil {
		return ""
	}
	directory := b.TempDir()
	s.project(b, directory)
	costOf(b, exec.Command("python3", "-m", "venv", directory+"/.venv"))
	costOf(b, exec.Command(directory+"/.venv/bin/pip", "install", "-r", directory+"/requirements.txt"))
	return directory
}

// tutorialHandler writes the files of the handler tutorial, with its first fix.
func tutorialHandler(b *testing.B, directory string) {
	b.Helper()
	page, err := os.ReadFile("../../docs/tutorials/handler.md")
	blocks := regexp.MustCompile("(?s)```python\n(.*?)```").FindAllSubmatch(page, 2)
	if len(blocks) < 2 {
		b.Fatalf("the tutorial lacks shop.py or job.py (%v)", err)
	}
	if err := errors.Join(
		os.WriteFile(directory+"/shop.py", blocks[0][1], 0o600),
		os.WriteFile(directory+"/job.py", blocks[1][1], 0o600),
		os.WriteFile(directory+"/requirements.txt", []byte("redis==8.2.1\n"), 0o600),
	); err != nil {
		b.Fatal(err)
	}
	replaceInFile(b, directory+"/shop.py", "payments.charge(",
		"if orders.status(order) == 'paid':\n            return\n        payments.charge(")
}

// repairedProject copies one of examples/projects and fixes its bug.
func repairedProject(name, file, bug, fix string) func(*testing.B, string) {
	return func(b *testing.B, directory string) {
		b.Helper()
		if err := os.CopyFS(directory, os.DirFS("../../examples/projects/"+name)); err != nil {
			b.Fatal(err)
		}
		replaceInFile(b, filepath.Join(directory, file), bug, fix)
	}
}

func replaceInFile(b *testing.B, path, old, replacement string) {
	b.Helper()
	text, err := os.ReadFile(path)
	if err == nil {
		err = os.WriteFile(path, bytes.Replace(text, []byte(old), []byte(replacement), 1), 0o600)
	}
	if err != nil {
		b.Fatal(err)
	}
}
