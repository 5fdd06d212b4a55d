package sweep

import (
	"cmp"
	"fmt"
	"iter"
	"regexp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/reports/chronicle"
	"github.com/picklock-dev/picklock/reports/wording"
)

// ValueLabel is the cell's value with its unit.
func (c *Cell) ValueLabel() string {
	return wording.VariedValue(wording.FullValue(c.Quantity, c.Value))
}

// Label is the user's label for a name, or the usual one.
func (t *Totals) Label(name, usual string) string {
	if own, given := t.Labels[name]; given {
		return own
	}
	return usual
}

// QuantityLabel names a varied quantity, by the user's label if there is one.
func (t *Totals) QuantityLabel(quantity string) string {
	usual := wording.Quantity(quantity)
	if cmp.Or(t.whole, t).Some((*Cell).dropsPackets) {
		usual = wording.Loss(usual)
	}
	thinks := func(c *Cell) bool { return c.Workload != nil && len(c.Workload.Think) > 0 }
	if whole := cmp.Or(t.whole, t); quantity == "think" && whole.Some((*Cell).onlyDelays) && !whole.Some(thinks) {
		usual = startDelay
	}
	directions := cmp.Or(t.whole, t).Distinct(func(c *Cell) string {
		return cmp.Or(c.Workload, &measure.Workload{}).Directions[quantity]
	})
	if len(directions) == 1 && directions[0] != "" {
		usual += " (" + directions[0] + ")"
	}
	return t.Label(quantity, usual)
}

// dropsPackets tells packet loss from a lock's option named "loss".
func (c *Cell) dropsPackets() bool {
	return slices.ContainsFunc(c.faults(), func(text string) bool { return chronicle.ReadFault(text).LastsWholeRun() })
}

// firstValue matches the value at the start of a text such as "0.5 leases skew c2=1s".
var firstValue = regexp.MustCompile(`^[^=]*$|^\S*( (leases?|[mµun]?s|ppm)\b\S*| %)*`)

// furtherQuantities yields the names and values in a Cell.Besides.
func furtherQuantities(besides string) iter.Seq2[string, string] {
	return func(yield func(name, value string) bool) {
		for rest := besides; rest != ""; {
			name, after, _ := strings.Cut(rest, "=")
			value := firstValue.FindString(after)
			rest = strings.TrimPrefix(after[len(value):], " ")
			if !yield(name, value) {
				return
			}
		}
	}
}

// BesidesWords names the values of the further quantities in a figure.
func (t *Totals) BesidesWords(besides string) string {
	var parts []string
	for quantity, value := range furtherQuantities(besides) {
		parts = append(parts, t.QuantityLabel(quantity)+" = "+wording.Value(wording.FullValue(quantity, value)))
	}
	return strings.Join(parts, ", ")
}

// BesidesColumns splits the further quantities for a CSV file, which has a column for each.
func BesidesColumns(besides string) (names, values []string) {
	for name, value := range furtherQuantities(besides) {
		names, values = append(names, name), append(values, value)
	}
	return names, values
}

// Names lists what a label can replace: locks, the first two quantities, and what is counted.
func (t *Totals) Names() []string {
	if len(t.Cells) == 0 {
		return nil
	}
	first := t.Cells[0]
	second, _, _ := strings.Cut(first.Besides, "=")
	return slices.Concat(t.Locks(), []string{first.Quantity, second}, first.Finds())
}

// cutName splits NAME=LABEL after the longest name that fits. A lock with options can be written as for --impl.
func cutName(text string, names []string) (name, label string) {
	for end := strings.LastIndexByte(text, '='); end > 0; end = strings.LastIndexByte(text[:end], '=') {
		written := text[:end]
		for _, known := range names {
			if written == known || namesLock(written, known) && strings.Count(written, "=") == strings.Count(known, "=") {
				return known, strings.TrimSpace(text[end+1:])
			}
		}
	}
	return "", ""
}

// ParseLabels reads texts such as "redis/getset=GETSET lock". Each begins with one of the names, or with a kind of
// plot, which stands for its vertical axis.
func ParseLabels(texts, names []string) (map[string]string, error) {
	names = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name == "" })
	labels := map[string]string{}
	for _, text := range texts {
		name, label := cutName(text, slices.Concat(names, MetricNames()))
		if name == "" || label == "" {
			return nil, fmt.Errorf("%q: want NAME=LABEL, where NAME is a kind of plot or one of %q", text, names)
		}
		for _, other := range names {
			if other != name && labels[other] == label {
				return nil, fmt.Errorf("%q: %s has that label already", text, other)
			}
		}
		if slices.Contains(names, label) && label != name {
			return nil, fmt.Errorf("%q: that label is the name of something else in the figures", text)
		}
		labels[name] = label
	}
	return labels, nil
}
