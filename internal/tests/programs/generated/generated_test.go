package generated

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/threshold"
	"github.com/picklock-dev/picklock/internal/tests/programs/generated/point"
)

var (
	fullFlag    = flag.Bool("full", false, "TestSample: add testdata/full.txt and all of testdata/wrong.txt")
	rewriteFlag = flag.Bool("rewrite", false, "TestSample: record the results in testdata/wrong.txt")

	drawFlag     = flag.Int("draw", 0, "TestScore: draw so many broken programs, with their correct twins")
	seedFlag     = flag.Uint64("seed", 1, "TestScore: the seed of the draw")
	languageFlag = flag.String("language", "", "TestScore: draw programs in python, node or java")
	pointsFlag   = flag.String("points", "", "TestScore: points to run, with commas or spaces between them")
	everyFlag    = flag.Bool("every", false, "TestScore: judge every defect of a program, and not only its first")
	reduceFlag   = flag.Bool("reduce", false, "TestScore: reduce each mistake to its fewest words")
	twinsFlag    = flag.Bool("twins", true, "TestScore: run the twins; otherwise they are taken to pass")
	reportFlag   = flag.Bool("report", false, "TestScore: print the counterexamples")
)

const wrongFile = "testdata/wrong.txt"

// shortSeeds is how many seeds of each scenario a correct program gets with -short, as in a user's test.
const shortSeeds = 5

// TestSample expects the fixed sample to have the mistakes that wrongFile lists, and no others.
func TestSample(t *testing.T) {
	b, wrong := newBench(t), readList(t, wrongFile)
	sample := readList(t, "testdata/quick.txt")
	if *fullFlag || long.IsRelease() {
		maps.Copy(sample, readList(t, "testdata/full.txt"))
		maps.Copy(sample, wrong)
	}
	var points []point.Point
	for _, text := range slices.Sorted(maps.Keys(sample)) {
		points = append(points, parse(t, text))
	}
	for _, p := range withTwins(points) {
		t.Run(p.String(), func(t *testing.T) {
			resultOf := func(q point.Point) Result {
				// A listed mistake can need the later seeds. Other languages are too slow for those.
				short := testing.Short() && !*rewriteFlag && wrong[q.String()] == "" || p.Language() != ""
				if short && len(q.Bugs()) == 0 {
					return b.result(t, q, scope{seeds: shortSeeds})
				}
				return b.result(t, q, scope{})
			}
			switch got, want := Judge(p, resultOf).String(), wrong[p.String()]; {
			case got == want:
			case *rewriteFlag:
				wrong[p.String()] = got
				t.Logf("the mistakes are now %q\n%s", got, resultOf(p).Report)
			case got == "":
				t.Errorf("the result has become right: remove the point from %s, or run with -rewrite", wrongFile)
			default:
				t.Errorf("the mistakes are %q, and %s lists %q\nlock keys: %q\n%s",
					got, wrongFile, want, resultOf(p).LockKeys, resultOf(p).Report)
			}
		})
	}
	if *rewriteFlag {
		writeList(t, wrongFile, wrong)
	}
}

// TestScore prints the mistakes and the score of any points. It fails if too many verdicts are wrong.
func TestScore(t *testing.T) {
	if *languageFlag != "" && !slices.Contains(point.Languages(), *languageFlag) {
		t.Fatalf("-language %s: want one of %v", *languageFlag, point.Languages())
	}
	points := point.Sample(*seedFlag, *drawFlag, *languageFlag)
	for text := range strings.FieldsSeq(strings.ReplaceAll(*pointsFlag, ",", " ")) {
		points = append(points, parse(t, text))
	}
	if len(points) == 0 {
		t.Skip("needs -draw or -points")
	}
	b, score := newBench(t), Score{}
	leftOut := func(p point.Point) bool {
		return !*twinsFlag && !slices.ContainsFunc(points, func(q point.Point) bool { return q.String() == p.String() })
	}
	resultOf := func(p point.Point) Result {
		if leftOut(p) {
			return Result{Verdict: Pass}
		}
		in := scope{every: *everyFlag}
		if testing.Short() && len(p.Bugs()) == 0 {
			in.seeds, in.allCases = shortSeeds, true
		}
		return b.result(t, p, in)
	}
	for _, p := range slices.DeleteFunc(withTwins(points), leftOut) {
		mistakes, r := Judge(p, resultOf), resultOf(p)
		score.Add(p, mistakes)
		outcome := string(r.Verdict)
		for _, d := range r.Defects {
			outcome += " " + d.Name
		}
		fmt.Printf("%s\t%s\t%s\n", p, outcome, cmp.Or(mistakes.String(), "right"))
		if *reportFlag && (len(mistakes) > 0 || len(points) == 1) {
			fmt.Printf("    lock keys: %q\n    %s\n", r.LockKeys, strings.ReplaceAll(r.Report, "\n", "\n    "))
		}
		for _, m := range mistakes {
			if *reduceFlag && m.Kind != TwinFails {
				fmt.Printf("    %s reduces to %s\n", m, b.reduce(t, p, m, r))
			}
		}
	}
	fmt.Println(score)
	// The flags can choose programs that are all correct or all broken.
	if *drawFlag > 0 || score.Broken > 0 {
		threshold.AtLeast(t, 85, score.Found, score.Broken, "bugs are found")
	}
	if *twinsFlag || score.Correct > 0 {
		threshold.AtLeast(t, 90, score.Correct-score.FalseAlarms, score.Correct, "correct programs have no false alarm")
	}
}

// withTwins puts its twin before each broken point, and leaves out repetitions.
func withTwins(points []point.Point) (all []point.Point) {
	seen := map[string]bool{}
	for _, p := range points {
		for _, q := range []point.Point{p.Twin(), p} {
			if !seen[q.String()] {
				seen[q.String()], all = true, append(all, q)
			}
		}
	}
	return all
}

// reduce finds the fewest words with which a point has one of the mistakes of its result r.
func (b *bench) reduce(t *testing.T, p point.Point, m Mistake, r Result) point.Point {
	shows := func(p point.Point, in scope) bool {
		return slices.Contains(Judge(p, func(q point.Point) Result {
			if len(q.Bugs()) < len(p.Bugs()) {
				return Result{Verdict: Pass} // the twins would take most of the time
			}
			return b.result(t, q, in)
		}), m)
	}
	in := scope{every: *everyFlag}
	switch m.Kind {
	case FalseAlarm:
		in.scenario = r.Defects[slices.IndexFunc(r.Defects, func(d Defect) bool { return d.Name == m.Detail })].Scenario
	case WrongKey, MissingKey:
		if first := (scope{seeds: 1}); shows(p, first) {
			in = first
		}
	}
	return point.Reduce(p, func(q point.Point) bool { return shows(q, in) })
}

// readList reads lines of a point and, after a space, anything. It refuses a point that is not written in order, since
// that would never be looked up.
func readList(t *testing.T, file string) map[string]string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	list := map[string]string{}
	for line := range strings.Lines(string(text)) {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		name, rest, _ := strings.Cut(line, " ")
		if p, err := point.Parse(name); err != nil {
			t.Fatalf("%s: %v", file, err)
		} else if p.String() != name {
			t.Fatalf("%s: write %s as %s", file, name, p)
		}
		list[name] = strings.TrimSpace(rest)
	}
	return list
}

func writeList(t *testing.T, file string, wrong map[string]string) {
	t.Helper()
	text := "# The points that picklock gets wrong, with their mistakes. -rewrite updates this file; see ../README.md.\n"
	for _, name := range slices.Sorted(maps.Keys(wrong)) {
		if wrong[name] != "" {
			text += name + "  " + wrong[name] + "\n"
		}
	}
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}
