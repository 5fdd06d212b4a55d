package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
)

const exitCodePrefix = "exit code "

func (r recording) read(parts []part) (results, error) {
	all := results{}
	for _, p := range parts {
		for _, s := range p.steps {
			read := all.readCommand
			if s.corpus {
				read = all.readCorpus
			}
			err := read(p.name+" "+s.name, os.DirFS(r.stepDirectory(p, s)))
			if err != nil {
				return nil, fmt.Errorf("%s: %w", r.stepDirectory(p, s), err)
			}
		}
	}
	return all, nil
}

var (
	hashes = regexp.MustCompile(`\b[0-9a-f]{16}\b`)
	// wallClock is how index.html says when a run was written.
	wallClock = regexp.MustCompile(`20\d\d-\d\d-\d\d \d\d:\d\d:\d\d`)
)

// readCommand reads what a command of picklock has printed and written.
func (r results) readCommand(step string, files fs.FS) error {
	return fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		content, err := fs.ReadFile(files, name)
		if err != nil {
			return err
		}
		err = r.readFile(step, name, content)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		return nil
	})
}

// inRun matches the subdirectories of a saved run, whose files count as the run's.
var inRun = regexp.MustCompile(`/(data|plots)$`)

func (r results) readFile(step, name string, content []byte) error {
	subject := step + ": " + inRun.ReplaceAllString(path.Dir(name), "")
	switch path.Base(name) {
	case stdoutFile:
		printed, code, _ := strings.Cut(string(content), "\n"+exitCodePrefix)
		r.add(step+": terminal", outcome, exitCodePrefix+code)
		r.add(step+": terminal", text, hashes.ReplaceAllString(printed, "HASH"))
	case "result.json":
		return r.readResult(step, content)
	case "verdict.json":
		return r.readVerdict(subject, content)
	case "compare.csv":
		return r.readCells(step, content)
	case "sweep.json":
		return r.readSweep(subject, content)
	case "story.txt":
		r.add(subject, counterexample, string(content))
	case "results.jsonl", "campaign.json", ".sha256":
		// The journal is in the order in which the workers finish. result.json has its totals.
	default:
		digest := sha256.Sum256(wallClock.ReplaceAll(content, nil))
		r.add(subject, file, fmt.Sprintf("%s %.6x", path.Base(name), digest))
	}
	return nil
}

// object is a JSON object. Its known fields are taken out, and the rest is compared too, so a new field is not missed.
type object map[string]any

func decode(content []byte) (o object, err error) {
	decoder := json.NewDecoder(bytes.NewReader(content))
	decoder.UseNumber()
	err = decoder.Decode(&o)
	return o, err
}

// take removes fields, and joins their values.
func (o object) take(keys ...string) string {
	var values []string
	for _, key := range keys {
		if o[key] != nil {
			values = append(values, fmt.Sprint(o[key]))
		}
		delete(o, key)
	}
	return strings.Join(values, " ")
}

// takeList removes a field that is a list of objects.
func (o object) takeList(key string) (list []object) {
	elements, _ := o[key].([]any)
	for _, element := range elements {
		fields, _ := element.(map[string]any)
		list = append(list, fields)
	}
	delete(o, key)
	return list
}

// rest has a line for each field that is left, or for each element of a list.
func (o object) rest(prefix string) string {
	var lines strings.Builder
	for _, key := range slices.Sorted(maps.Keys(o)) {
		elements, isList := o[key].([]any)
		if !isList {
			elements = []any{o[key]}
		}
		for _, element := range elements {
			fmt.Fprintf(&lines, "%s %s: %v\n", prefix, key, element)
		}
	}
	return lines.String()
}

func (r results) readResult(step string, content []byte) error {
	result, err := decode(content)
	if err != nil {
		return err
	}
	rows := result.takeList("rows")
	if len(rows) == 0 || result.take("complete") != "true" {
		return errors.New("the campaign has no rows, or is incomplete")
	}
	for _, row := range rows {
		r.readRow(step+": "+row.take("scenario", "implementation"), row)
	}
	for _, d := range result.takeList("defects") {
		subject := step + ": defects of " + d.take("implementation")
		name := d.take("name")
		r.add(subject, defect, name+" "+d.take("status", "level"))
		r.add(subject, signature, name+" "+d.take("signatures", "needs"))
		r.add(subject, text, d.rest(name))
	}
	subject := step + ": totals"
	result.take("version")
	r.add(subject, hash, result.take("hash"))
	r.add(subject, outcome, result.take("result"))
	r.add(subject, text, result.rest(""))
	return nil
}

func (r results) readRow(subject string, row object) {
	row.take("seconds")
	r.add(subject, hash, row.take("hash"))
	r.add(subject, outcome, row.take("result"))
	for _, p := range row.takeList("properties") {
		name := p.take("name")
		if fmt.Sprint(p["violated"]) != "0" {
			r.add(subject, verdict, name+" violated")
		}
		r.add(subject, numbers, fmt.Sprint(name, " ", p))
	}
	for _, m := range row.takeList("mechanisms") {
		r.add(subject, defect, fmt.Sprint("pattern ", m["name"]))
		r.add(subject, numbers, fmt.Sprint(m))
	}
	for _, p := range row.takeList("problems") {
		if p["kind"] == "warning" {
			r.add(subject, warning, p.take("text"))
		}
		r.add(subject, text, p.rest(p.take("kind")))
	}
	r.add(subject, numbers, row.rest(""))
}

func (r results) readVerdict(subject string, content []byte) error {
	run, err := decode(content)
	if err != nil {
		return err
	}
	verdicts := run.takeList("verdicts")
	if len(verdicts) == 0 && run["unexcused"] == nil {
		return errors.New("it has no verdicts")
	}
	for _, v := range verdicts {
		name := v.take("property")
		r.add(subject, verdict, name+" "+v.take("result"))
		r.add(subject, text, v.rest(name))
	}
	r.add(subject, hash, run.take("hash"))
	r.add(subject, outcome, run.take("result"))
	r.add(subject, verdict, run.take("unexcused"))
	r.add(subject, defect, run.take("defect"))
	r.add(subject, text, run.rest(""))
	return nil
}

// cellVerdicts are the columns of compare.csv that count the runs with a bad result.
var cellVerdicts = []string{"overlap", "not_linearizable", "stale_write", "stuck", "refused", "failed", "gave_up"}

func (r results) readCells(step string, content []byte) error {
	records, err := csv.NewReader(bytes.NewReader(content)).ReadAll()
	if err != nil {
		return err
	}
	if len(records) < 2 {
		return errors.New("it has no cells")
	}
	for _, record := range records[1:] {
		cell := object{}
		for i, column := range records[0] {
			cell[column] = record[i]
		}
		subject := step + ": cell " + cell.take("lock", "fault")
		for _, column := range cellVerdicts {
			if cell[column] != "0" {
				r.add(subject, verdict, column)
			}
		}
		r.add(subject, numbers, cell.rest(""))
	}
	return nil
}

func (r results) readSweep(directory string, content []byte) error {
	sweep, err := decode(content)
	if err != nil {
		return err
	}
	cells := sweep.takeList("cells")
	if len(cells) == 0 {
		return errors.New("it has no cells")
	}
	for _, cell := range cells {
		subject := directory + " " + cell.take("lock", "quantity", "value")
		for _, field := range []string{"results", "found_by"} {
			counts, _ := cell[field].(map[string]any)
			r.add(subject, verdict, strings.Join(slices.Sorted(maps.Keys(counts)), "\n"))
		}
		r.add(subject, numbers, cell.rest(""))
	}
	r.add(directory, numbers, sweep.rest(""))
	return nil
}
