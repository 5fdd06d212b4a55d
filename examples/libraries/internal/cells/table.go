package cells

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/textfile"
)

// Table has at most one cell for each row and column.
type Table []*Cell

// Find returns nil if the table has no such cell.
func (t Table) Find(row, column string) *Cell {
	for _, c := range t {
		if c.Row == row && c.Column == column {
			return c
		}
	}
	return nil
}

// Row returns the cells of one row.
func (t Table) Row(row string) Table {
	return slices.DeleteFunc(slices.Clone(t), func(c *Cell) bool { return c.Row != row })
}

// Update puts newly searched cells into the table. What real servers showed holds only for its version and lease.
func (t Table) Update(searched Table) Table {
	for _, c := range searched {
		switch old := t.Find(c.Row, c.Column); {
		case old == nil:
			t = append(t, c)
		case old.Version == c.Version && old.Search.Lease == c.Search.Lease:
			old.Search = c.Search
		default:
			*old = *c
		}
	}
	return t
}

// Read reads a file with one cell on each line.
func Read(path string) (t Table, err error) {
	const largest = 16 << 20
	text, err := textfile.Read(path, largest)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	for i, line := range bytes.Split([]byte(text), []byte("\n")) {
		if len(bytes.TrimSpace(line)) == 0 {
			continue
		}
		c, err := parse(line)
		if err == nil && t.Find(c.Row, c.Column) != nil {
			err = errors.New("this cell comes twice")
		}
		if err != nil {
			return nil, fmt.Errorf("%s:%d: %w; restore the file with git", path, i+1, err)
		}
		t = append(t, c)
	}
	return t, nil
}

func parse(line []byte) (*Cell, error) {
	c, decoder := &Cell{}, json.NewDecoder(bytes.NewReader(line))
	decoder.DisallowUnknownFields()
	err := decoder.Decode(c)
	if err != nil {
		return nil, err
	}
	if !json.Valid(line) || c.Row == "" || c.Column == "" || c.Search.Lease <= 0 || c.Search.Counterexamples == nil {
		return nil, errors.New("want one cell with a row, a column, a lease and a list of counterexamples")
	}
	if hasNull(line) {
		return nil, errors.New("a value is null")
	}
	results := c.Search.Bad()
	for _, t := range []*Trial{c.Real, c.Missed} {
		if t != nil {
			results = append(results, t.Results...)
		}
	}
	if unknown := Without(results, badResults); len(unknown) > 0 {
		return nil, fmt.Errorf("the result %q is none of %q", unknown[0], badResults)
	}
	return c, nil
}

// hasNull finds what the decoder would silently read as zero.
func hasNull(line []byte) bool {
	decoder := json.NewDecoder(bytes.NewReader(line))
	for {
		token, err := decoder.Token()
		if err != nil || token == nil {
			return err == nil
		}
	}
}

// Write replaces a file at once, since it takes hours to make again.
func (t Table) Write(path string) error {
	return disk.ReplaceFile(path, func(w io.Writer) (err error) {
		for _, c := range t {
			err = errors.Join(err, json.NewEncoder(w).Encode(c))
		}
		return err
	})
}
