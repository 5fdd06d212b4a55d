package main

import (
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"strings"
)

// notRun is the outcome of a row that has no run to compare.
const notRun = "not run"

var (
	rowStatus = regexp.MustCompile(`(?m)^ +--- (PASS|FAIL|SKIP): TestRows/(\S+) `)
	// summary is the first line of a snapshot: the hash, the defect, the blamed function and the verdicts.
	summary = regexp.MustCompile(`^([0-9a-f]{16}) (".*" ".*")(.*)\n`)
	// goroutines is the runtime's dump after a crash. It has addresses, and the frames of picklock itself.
	goroutines = regexp.MustCompile(`(?ms)^goroutine \d+ .*`)
)

// readCorpus reads the log of the corpus's test, and the files of its flag -snapshot.
func (r results) readCorpus(step string, files fs.FS) error {
	log, err := fs.ReadFile(files, stdoutFile)
	if err != nil {
		return err
	}
	// The test DESIGN/BUG/LABEL writes DESIGN/BUG.LABEL.txt.
	subjectOf := func(name string) string { return step + ": " + strings.ReplaceAll(name, ".", "/") }
	err = fs.WalkDir(files, outDirectory, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := fs.ReadFile(files, name)
		if err != nil {
			return err
		}
		row := strings.TrimSuffix(strings.TrimPrefix(name, outDirectory+"/"), ".txt")
		return r.readSnapshot(subjectOf(row), string(content))
	})
	if err != nil {
		return err
	}
	rows := rowStatus.FindAllStringSubmatch(string(log), -1)
	if len(rows) == 0 {
		return errors.New("the log has no rows, as after a panic of the test")
	}
	for _, row := range rows {
		subject := subjectOf(row[2])
		if r[subject] == nil {
			r.add(subject, outcome, notRun)
		}
		r.add(subject, outcome, row[1])
	}
	return nil
}

func (r results) readSnapshot(subject, content string) error {
	fields := summary.FindStringSubmatch(content)
	if fields == nil {
		return fmt.Errorf("%s: the snapshot does not begin with a hash and a defect", subject)
	}
	r.add(subject, hash, fields[1])
	r.add(subject, defect, fields[2])
	for _, field := range strings.Fields(fields[3]) {
		result, _, _ := strings.Cut(field, "/")
		r.add(subject, verdict, result)
		r.add(subject, numbers, field)
	}
	for line := range strings.Lines(goroutines.ReplaceAllString(content[len(fields[0]):], "")) {
		if strings.HasPrefix(line, "warning ") {
			name, _, _ := strings.Cut(line, ":")
			r.add(subject, warning, name)
			r.add(subject, text, line)
		} else {
			r.add(subject, counterexample, line)
		}
	}
	return nil
}
