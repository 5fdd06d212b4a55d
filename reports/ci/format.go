package ci

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/disk"
)

// The formats of a result.
const (
	textFormat   = "text"
	jsonFormat   = "json"
	junitFormat  = "junit"
	githubFormat = "github"
	sarifFormat  = "sarif"
)

const stepSummaryVariable = "GITHUB_STEP_SUMMARY"

// Formats lists the names of the formats, the one for people first.
func Formats() []string {
	return []string{textFormat, jsonFormat, junitFormat, githubFormat, sarifFormat}
}

// Format is a format and where it goes: the summary of github without a file is added to that of the step.
type Format struct {
	name string
	file string // "" = standard output
}

// ParseFormats reads formats such as text or junit=junit.xml, and makes sure that they can be written.
func ParseFormats(words []string) ([]Format, error) {
	var formats []Format
	document := ""
	for _, word := range words {
		name, file, hasFile := strings.Cut(word, "=")
		f := Format{strings.ToLower(strings.TrimSpace(name)), file}
		if err := f.check(hasFile, formats); err != nil {
			return nil, fmt.Errorf("%q: %w", word, err)
		}
		if formats = append(formats, f); f.fillsOutput() {
			document = f.name
		}
	}
	onOutput := func(f Format) bool { return f.file == "" && f.name != document }
	if document != "" && slices.ContainsFunc(formats, onOutput) {
		return nil, fmt.Errorf("%s would be mixed with other formats on standard output; write %s=FILE", document, document)
	}
	return formats, nil
}

// Outputs are the files of some formats. option is that which has named them.
func Outputs(option string, formats []Format) (outputs []disk.Output) {
	for _, f := range formats {
		file := f.file
		if file == "" && f.name == githubFormat {
			file = os.Getenv(stepSummaryVariable)
		}
		outputs = append(outputs, disk.Output{Option: option + " " + f.name, Path: file})
	}
	return outputs
}

// fillsOutput reports whether the format is a document on standard output, which nothing else may share.
func (f Format) fillsOutput() bool {
	return f.file == "" && f.name != textFormat && f.name != githubFormat
}

// check reports why a format cannot be written beside others.
func (f Format) check(hasFile bool, others []Format) error {
	collides := func(o Format) bool {
		return f.file == o.file && (f.file != "" || f.name == o.name)
	}
	switch {
	case !slices.Contains(Formats(), f.name):
		return fmt.Errorf("want one of %s; add =FILE to write it to a file", strings.Join(Formats(), ", "))
	case hasFile && f.file == "":
		return errors.New("want the name of a file after =")
	case slices.ContainsFunc(others, collides):
		return errors.New("another format goes to the same place")
	case !hasFile:
		return nil
	}
	if info, err := os.Stat(f.file); err == nil && info.IsDir() {
		return fmt.Errorf("%s is a directory", f.file)
	}
	return cmp.Or(disk.CheckNotInput(f.file), disk.CheckFolder(filepath.Dir(f.file)))
}

// Write writes the result in all formats. What goes to standard output ends with the text, whose last line others read;
// text writes that.
// It returns the first error, and writes the other formats all the same: the terminal may be gone.
func Write(out io.Writer, formats []Format, c *Campaign, text func(io.Writer)) (first error) {
	github := slices.ContainsFunc(formats, func(f Format) bool { return f.name == githubFormat })
	if github && !slices.ContainsFunc(formats, Format.fillsOutput) {
		if err := WriteAnnotations(out, c); err != nil {
			first = fmt.Errorf("%s: %w", githubFormat, err)
		}
	}
	for _, last := range []bool{false, true} {
		for _, f := range formats {
			if last != (f.name == textFormat) {
				continue
			}
			if err := f.write(out, c, text); err != nil {
				first = cmp.Or(first, fmt.Errorf("%s: %w", f.name, err))
			}
		}
	}
	return first
}

func (f Format) write(out io.Writer, c *Campaign, text func(io.Writer)) error {
	write := map[string]func(io.Writer, *Campaign) error{
		textFormat: func(w io.Writer, _ *Campaign) error { text(w); return nil },
		jsonFormat: WriteJSON, junitFormat: WriteJUnit, githubFormat: WriteSummary, sarifFormat: WriteSARIF,
	}[f.name]
	switch {
	case f.file != "":
		return disk.ReplaceFile(f.file, func(w io.Writer) error { return write(w, c) })
	case f.name == githubFormat:
		return addSummary(c)
	}
	return write(out, c)
}

// addSummary adds to the summary of the step, where GitHub names a file for it.
func addSummary(c *Campaign) error {
	name := os.Getenv(stepSummaryVariable)
	if name == "" {
		return nil
	}
	file, err := os.OpenFile(name, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	return errors.Join(WriteSummary(file, c), file.Close())
}
