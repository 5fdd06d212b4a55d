// Package near finds the name that was meant by one that is unknown.
package near

import (
	"fmt"
	"strings"
)

// Meant asks whether one of the known names was meant, as in `did you mean "redis"?`. It is empty when none is near.
func Meant(name string, known []string) string {
	names := Names(name, known)
	if len(names) == 0 {
		return ""
	}
	for i := range names {
		names[i] = fmt.Sprintf("%q", names[i])
	}
	return "did you mean " + strings.Join(names, " or ") + "?"
}

// Names lists the known names that take the fewest slips to come to a name: a letter too much, too few, wrong, or two
// neighbours swapped. Short names have many neighbours: they are allowed one slip, longer ones two, or one in three
// letters.
func Names(name string, known []string) []string {
	const longest = 64
	if name == "" || len(name) > longest {
		return nil
	}
	least := max(2, len(name)/3)
	if len(name) <= 3 {
		least = 1
	}
	var names []string
	for _, k := range known {
		slips := distance(name, k)
		if slips > least || slips >= len(k) {
			continue
		}
		if slips < least {
			least, names = slips, nil
		}
		names = append(names, k)
	}
	return names
}

// distance is the optimal string alignment distance of two words.
func distance(a, b string) int {
	before := make([]int, len(b)+1)  // row i-2
	last := make([]int, len(b)+1)    // row i-1
	current := make([]int, len(b)+1) // row i
	for j := range last {
		last[j] = j
	}
	for i := 1; i <= len(a); i++ {
		current[0] = i
		for j := 1; j <= len(b); j++ {
			wrong := 1
			if a[i-1] == b[j-1] {
				wrong = 0
			}
			current[j] = min(last[j]+1, current[j-1]+1, last[j-1]+wrong)
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				current[j] = min(current[j], before[j-2]+1)
			}
		}
		before, last, current = last, current, before
	}
	return last[len(b)]
}
