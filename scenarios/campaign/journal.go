package campaign

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// Journal is the folder in which a campaign keeps what it has run, so that it can go on after it was killed.
//
// campaign.json says what is run, scenarios included. results.jsonl has one line for each block of seeds that was run,
// written with one call as soon as its result is there. A process that is killed leaves at most one line without an
// end, which is cut off when the journal is opened; its block is run again.
type Journal struct {
	dir      string
	document journalDocument
	blocks   map[int][]block // by row, in the order of places: what was there when it was read
	whole    int64           // so many bytes of the results are whole lines
	file     *os.File        // nil = it is only read
}

// The names in a journal's folder.
const (
	journalFile = "campaign.json"
	resultsFile = "results.jsonl"
)

// journalSchema is the version of both files.
const journalSchema = "picklock-campaign/4"

// Build is the program that runs a campaign. Results of different programs do not mix.
type Build struct {
	// Version is what "picklock version" says.
	Version string `json:"version"`
	// Sum tells builds of one version apart, such as those before and after an edit of a lock; "" = it is not known.
	Sum string `json:"sum,omitempty"`
}

// BuildOf is the build in a file, as far as that can be read.
func BuildOf(version, program string) Build {
	b := Build{Version: version}
	file, err := os.Open(program)
	if err != nil {
		return b
	}
	defer file.Close()
	sum := crc32.New(crc32.MakeTable(crc32.Castagnoli))
	if _, err := io.Copy(sum, file); err == nil {
		b.Sum = fmt.Sprintf("%08x", sum.Sum32())
	}
	return b
}

// journalDocument is campaign.json.
type journalDocument struct {
	Schema          string            `json:"schema"`
	Build           Build             `json:"build"`
	Scenarios       []journalScenario `json:"scenarios"`
	Implementations []string          `json:"implementations,omitempty"` // none = those that each scenario names
	Seeds           string            `json:"seeds,omitempty"`           // "" = what each expectation asks for
	Shard           Shard             `json:"shard,omitzero"`
	Transport       runner.Transport  `json:"transport"`
	Strategy        string            `json:"strategy,omitempty"` // "" = what each scenario says
	Twice           bool              `json:"twice,omitempty"`
	Oversleep       bool              `json:"oversleep,omitempty"`
	Brief           bool              `json:"brief,omitempty"`
	Only            [][]string        `json:"only,omitempty"` // Campaign.Only of each scenario
	Surveys         surveys           `json:"surveys,omitempty"`
}

// journalScenario is a scenario as the user named it, with the text of its file.
type journalScenario struct {
	Word string `json:"word"`
	Own  bool   `json:"own,omitempty"` // it does not come with the program
	Text string `json:"text"`
}

func (s journalScenario) parse() (*scenarios.Scenario, error) {
	name := s.Word
	if !s.Own {
		name += ".yaml"
	}
	return scenarios.Parse(name, []byte(s.Text))
}

// documentOf is what a campaign's journal says of it.
func documentOf(c *Campaign, b Build) journalDocument {
	d := journalDocument{
		Schema: journalSchema, Build: b, Implementations: c.Implementations, Seeds: c.Seeds.String(),
		Shard: c.Shard, Transport: c.Transport, Strategy: c.Strategy, Twice: c.Twice, Oversleep: c.Oversleep,
		Brief: c.Brief,
	}
	for _, s := range c.Scenarios {
		d.Scenarios = append(d.Scenarios, journalScenario{s.Word(), s.Source != "", string(s.Text)})
		if len(c.Only) > 0 {
			d.Only = append(d.Only, c.Only[s])
		}
	}
	return d
}

// ErrNoJournal says that a folder holds no campaign.
var ErrNoJournal = errors.New("it holds no campaign")

// ReadJournal reads a journal. The error is ErrNoJournal where there is none.
func ReadJournal(dir string) (*Journal, error) {
	j := &Journal{dir: dir, blocks: map[int][]block{}}
	name := filepath.Join(dir, journalFile)
	text, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s: %w", dir, ErrNoJournal)
	}
	if err != nil {
		return nil, err
	}
	j.document, err = decodeDocument(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w; start a new campaign", name, err)
	}
	if j.document.Schema != journalSchema && j.document.Schema != journalSchemaV1 {
		return nil, fmt.Errorf("%s: its schema is %q and this program reads %q; use the version that wrote it, or start a "+
			"new campaign", name, j.document.Schema, journalSchema)
	}
	return j, j.readResults()
}

// decode reads JSON that this program has written, so it knows every key.
func decode(text []byte, into any) error {
	if len(bytes.TrimSpace(text)) == 0 {
		return errors.New("it is empty")
	}
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	return decoder.Decode(into)
}

// readResults reads the lines that are whole.
func (j *Journal) readResults() error {
	name := filepath.Join(j.dir, resultsFile)
	file, err := os.Open(name)
	if err != nil {
		return err
	}
	defer file.Close()
	lines, read := bufio.NewReader(file), j.readBlock
	if j.document.Schema == journalSchemaV1 {
		read = j.readSeedV1
	}
	for number := 1; ; number++ {
		line, err := lines.ReadBytes('\n')
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return err
		}
		if j.whole += int64(len(line)); len(bytes.TrimSpace(line)) == 0 {
			continue
		}
		if err := read(line); err != nil {
			return fmt.Errorf("%s:%d: %w; start a new campaign", name, number, err)
		}
	}
	j.sortBlocks()
	return nil
}

func (j *Journal) readBlock(line []byte) error {
	b, err := decodeBlock(line)
	if err != nil {
		return err
	} else if b.Ran < 1 {
		return errors.New("the block has no seed")
	}
	j.blocks[b.Row] = append(j.blocks[b.Row], b)
	return nil
}

// sortBlocks orders each row's blocks and drops overlapping ones.
func (j *Journal) sortBlocks() {
	for row, blocks := range j.blocks { // order-free: each row by itself
		slices.SortStableFunc(blocks, func(a, b block) int { return a.Place - b.Place })
		end := 0
		j.blocks[row] = slices.DeleteFunc(blocks, func(b block) bool { // where two processes wrote the journal
			if b.Place < end {
				return true
			}
			end = b.Place + b.Ran
			return false
		})
	}
}

// Resume makes a journal that was read ready to be added to.
func (j *Journal) Resume() error {
	if j.document.Schema != journalSchema {
		return fmt.Errorf("%s: a journal in format %s is read-only", j.dir, j.document.Schema)
	}
	err := os.Truncate(filepath.Join(j.dir, resultsFile), j.whole)
	if err == nil {
		err = j.open()
	}
	if err != nil {
		return fmt.Errorf("the campaign cannot be saved: %w", err)
	}
	return nil
}

// Dir returns the journal's directory.
func (j *Journal) Dir() string { return j.dir }

// Build returns the build that wrote the journal.
func (j *Journal) Build() Build { return j.document.Build }

// Close ends the writing.
func (j *Journal) Close() error {
	if j.file == nil {
		return nil
	}
	return j.file.Close()
}

// Seeds counts the seeds whose results were there when the journal was read.
func (j *Journal) Seeds() int {
	n := 0
	for _, blocks := range j.blocks { // order-free: they are counted
		for _, b := range blocks {
			n += b.Ran
		}
	}
	return n
}

// add keeps the result of a block.
func (j *Journal) add(b block) error {
	line, err := json.Marshal(b)
	if err == nil {
		_, err = j.file.Write(append(line, '\n'))
	}
	if err != nil {
		return fmt.Errorf("the campaign cannot be saved: %w", err)
	}
	return nil
}

// checkRows fails if the journal has results of a row that its campaign lacks.
func (j *Journal) checkRows(rows int) error {
	if j == nil {
		return nil
	}
	for _, number := range slices.Sorted(maps.Keys(j.blocks)) {
		if number < 0 || number >= rows {
			return fmt.Errorf("%s: its results belong to another campaign: there is no row %d; start a new campaign", j.dir,
				number)
		}
	}
	return nil
}

// recall gives a row the results that the journal holds, and counts their seeds.
func (j *Journal) recall(row *rowRun) (seeds int, err error) {
	if j == nil {
		return 0, nil
	}
	for _, b := range j.blocks[row.number] {
		if b.Place < row.from || b.Ran > row.to-b.Place {
			return 0, fmt.Errorf("%s: its results belong to another campaign: row %d has no %s from place %d on; start a "+
				"new campaign", j.dir, row.number, quantity.Plural(b.Ran, "seed"), b.Place)
		}
		row.kept = append(row.kept, span{b.Place, b.Place + b.Ran})
		row.waiting[b.Place] = &b.Tally
		seeds += b.Ran
	}
	return seeds, nil
}

// Campaign is the campaign of the journal. What is not in the journal, such as the workers, is left to the caller.
func (j *Journal) Campaign() (*Campaign, error) {
	d := &j.document
	c := &Campaign{
		Implementations: d.Implementations, Transport: d.Transport, Strategy: d.Strategy, Twice: d.Twice, Journal: j,
		Shard: d.Shard, Oversleep: d.Oversleep, Brief: d.Brief,
		Only: map[*scenarios.Scenario][]string{},
	}
	var err error
	if d.Seeds != "" {
		if c.Seeds, err = scenarios.ParseSeeds(d.Seeds); err != nil {
			return nil, fmt.Errorf("%s: %w", j.dir, err)
		}
	}
	for i, kept := range d.Scenarios {
		s, err := kept.parse()
		if err != nil {
			return nil, fmt.Errorf("%s: %w", j.dir, err)
		}
		if s.Source = ""; kept.Own {
			s.Source = kept.Word
		}
		if c.Scenarios = append(c.Scenarios, s); i < len(d.Only) && d.Only[i] != nil {
			c.Only[s] = d.Only[i]
		}
	}
	return c, nil
}

// Fits says why a campaign is not the one of the journal; nil = it is.
func (j *Journal) Fits(c *Campaign, b Build) error {
	return j.document.fits(documentOf(c, b))
}

// fits tells in what two campaigns differ, the weightiest first; nil = in nothing.
func (d journalDocument) fits(other journalDocument) error {
	differ := func(what, one, two string) error { return fmt.Errorf("%s differ: %s and %s", what, one, two) }
	switch {
	case d.Build.Version != other.Build.Version:
		return differ("the versions of picklock", d.Build.Version, other.Build.Version)
	case d.Build.Sum != other.Build.Sum:
		return errors.New("it was started by another build, whose results could differ")
	case !slices.Equal(d.Scenarios, other.Scenarios), !slices.EqualFunc(d.Only, other.Only, slices.Equal):
		return errors.New("the scenarios differ, or what is in their files")
	case !slices.Equal(d.Implementations, other.Implementations):
		return differ("the implementations", fmt.Sprint(d.Implementations), fmt.Sprint(other.Implementations))
	case d.Seeds != other.Seeds:
		return differ("the seeds", cmp.Or(d.Seeds, standard), cmp.Or(other.Seeds, standard))
	case d.Shard != other.Shard:
		return differ("the shards", d.Shard.String(), other.Shard.String())
	case d.Transport != other.Transport:
		return differ("the transports", string(d.Transport), string(other.Transport))
	case d.Strategy != other.Strategy:
		return differ("the strategies", cmp.Or(d.Strategy, standard), cmp.Or(other.Strategy, standard))
	case d.Twice != other.Twice:
		return errors.New("whether each seed is run twice differs")
	case d.Oversleep != other.Oversleep || d.Brief != other.Brief:
		return errors.New("whether waiters oversleep differs")
	}
	return nil
}

// standard stands for what a campaign has none of its own of.
const standard = "the default"

// Folder is where a campaign keeps what it has run, in a folder of runs.
func Folder(runs string) string { return filepath.Join(runs, "campaign") }
