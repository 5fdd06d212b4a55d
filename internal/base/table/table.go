package table

import (
	"encoding/csv"
	"io"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/picklock-dev/picklock/internal/base/visible"
)

// Write writes rows as CSV, the names of the columns first: RFC 4180 with lines that end in a line feed, as all other
// files of this program do. Cells that a spreadsheet would take for a formula are written as text, and characters that
// would act on a terminal or break the row as their numbers.
func Write(w io.Writer, rows [][]string) error {
	out := csv.NewWriter(w)
	var safe []string
	for _, row := range rows {
		safe = safe[:0]
		for _, cell := range row {
			safe = append(safe, safeCell(cell))
		}
		if err := out.Write(safe); err != nil {
			return err
		}
	}
	out.Flush()
	return out.Error()
}

// quoteMark makes a cell a text for a spreadsheet.
const quoteMark = "'"

// formulaStarts are the characters with which a cell begins that a spreadsheet takes for a formula, the wide forms
// of them included, and the mark itself, so that taking one mark away always gives back what there was.
const formulaStarts = "=+-@\t\uff1d\uff0b\uff0d\uff20" + quoteMark

// safeCell keeps a spreadsheet from running what somebody has put into the name of a lock, and a terminal from being
// painted over: a cell that would begin a formula gets a quote mark in front, and what acts becomes visible. Numbers
// stay numbers.
func safeCell(cell string) string {
	cell = visible.Cell(cell)
	first, size := utf8.DecodeRuneInString(cell)
	if size == 0 || !strings.ContainsRune(formulaStarts, first) || isNumber(cell) {
		return cell
	}
	return quoteMark + cell
}

// isNumber reports whether a cell is a decimal number. A sign is the only thing by which one looks like a formula.
func isNumber(cell string) bool {
	digits := strings.TrimPrefix(cell, "-")
	if strings.Trim(digits, "0123456789.") != "" || !strings.ContainsAny(digits, "0123456789") {
		return false
	}
	_, err := strconv.ParseFloat(digits, 64)
	return err == nil
}
