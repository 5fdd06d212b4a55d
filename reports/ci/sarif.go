package ci

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

type (
	sarifLog struct {
		Schema  string     `json:"$schema"`
		Version string     `json:"version"`
		Runs    []sarifRun `json:"runs"`
	}
	sarifRun struct {
		Tool        sarifTool         `json:"tool"`
		Invocations []sarifInvocation `json:"invocations"`
		Results     []sarifResult     `json:"results"`
		ColumnKind  string            `json:"columnKind"`
	}
	sarifTool struct {
		Driver sarifDriver `json:"driver"`
	}
	sarifDriver struct {
		Name           string      `json:"name"`
		Version        string      `json:"version"`
		InformationURI string      `json:"informationUri"`
		Rules          []sarifRule `json:"rules"`
	}
	sarifRule struct {
		ID               string       `json:"id"`
		ShortDescription sarifMessage `json:"shortDescription"`
		FullDescription  sarifMessage `json:"fullDescription"`
		Help             sarifMessage `json:"help"`
	}
	sarifInvocation struct {
		ExecutionSuccessful bool                `json:"executionSuccessful"`
		ExitCode            int                 `json:"exitCode"`
		Notifications       []sarifNotification `json:"toolExecutionNotifications,omitempty"`
	}
	sarifNotification struct {
		Descriptor sarifReference `json:"descriptor"`
		Level      Severity       `json:"level"`
		Message    sarifMessage   `json:"message"`
	}
	sarifReference struct {
		ID string `json:"id"`
	}
	sarifMessage struct {
		Text string `json:"text"`
	}
	sarifResult struct {
		RuleID       string            `json:"ruleId"`
		RuleIndex    int               `json:"ruleIndex"`
		Level        string            `json:"level"`
		Rank         int               `json:"rank,omitempty"`
		Message      sarifMessage      `json:"message"`
		Locations    []sarifLocation   `json:"locations"`
		Fingerprints map[string]string `json:"partialFingerprints"`
		Properties   sarifBag          `json:"properties"`
	}
	sarifLocation struct {
		Physical sarifPhysical  `json:"physicalLocation"`
		Logical  []sarifLogical `json:"logicalLocations"`
	}
	sarifPhysical struct {
		Artifact sarifArtifact `json:"artifactLocation"`
		Region   sarifRegion   `json:"region"`
	}
	sarifArtifact struct {
		URI string `json:"uri"`
	}
	sarifRegion struct {
		StartLine int `json:"startLine"`
	}
	sarifLogical struct {
		FullyQualifiedName string `json:"fullyQualifiedName"`
		Kind               string `json:"kind"`
	}
	sarifBag struct {
		Scenario       string   `json:"scenario"`
		Implementation string   `json:"implementation"`
		Kind           string   `json:"kind"`
		Property       string   `json:"property,omitempty"`
		Defect         string   `json:"defect,omitempty"`
		Signatures     string   `json:"signatures,omitempty"`
		Level          string   `json:"level,omitempty"`
		Effect         string   `json:"effect,omitempty"`
		Precondition   string   `json:"precondition,omitempty"`
		Under          string   `json:"under,omitempty"`
		Seeds          string   `json:"seeds,omitempty"`
		Command        string   `json:"command,omitempty"`
		Folder         string   `json:"folder,omitempty"`
		Plan           []string `json:"plan,omitempty"`
	}
)

const (
	sarifSchema    = "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json"
	sarifVersion   = "2.1.0"
	informationURI = "https://github.com/picklock-dev/picklock"
	// fingerprintKey must change whenever the fingerprint's inputs do.
	fingerprintKey = "picklock/v1"
	// defectKey has a fingerprint that does not depend on the scenario either.
	defectKey = "picklockDefect/v1"
	// identityKey has one that does not depend on the other defects of its name either.
	identityKey = "picklockDefect/v2"
	// githubKey is the only fingerprint by which GitHub matches alerts. Without it, they follow the text of a line.
	githubKey = "primaryLocationLineHash"
	// mostResults is GitHub's limit per run.
	mostResults = 25_000
)

// sarifRanks puts the levels of defects on SARIF's scale of priorities, which ends at 100.
var sarifRanks = map[string]int{"critical": 100, "high": 75, "medium": 50, "low": 25}

// descriptions explain the rules that are not properties.
var descriptions = map[string]string{
	"leaks":             "A run leaked goroutines.",
	"not-found":         "A known bug was not found.",
	"unexpected-pass":   "A violation in the baseline no longer occurs.",
	"more-frequent":     "An accepted defect occurs far more often than its entry says.",
	"new-signature":     "An accepted defect occurs with a signature that its entry does not list.",
	"regression":        "An accepted defect occurs in a case that is recorded as passing.",
	"warning":           "The lock has a defect outside its guarantees, and is strict about it.",
	"test-failed":       "A test failed before its lock could run.",
	"pinned":            "A regression case does not have its recorded result.",
	"failed":            "A run could not be finished.",
	"not-deterministic": "Two runs of one seed differed.",
	"untested":          "A property or fault was not exercised often enough.",
	"unsupported":       "The lock uses a feature that the simulated server lacks.",
	"interrupted":       "The campaign was interrupted.",
	"ended-early":       "The time budget ended before the campaign had a result.",
	"nothing-ran":       "No seed was run.",
	NeverCompletes:      "No call of a job returns normally after its work.",
	LeaseDiffers:        "The declared lease is not the TTL that the application sets.",
}

// WriteSARIF writes the campaign's problems as a SARIF 2.1.0 log.
func WriteSARIF(w io.Writer, c *Campaign) error {
	run := sarifRun{
		Tool: sarifTool{sarifDriver{
			Name: "picklock", Version: c.Version, InformationURI: informationURI, Rules: []sarifRule{},
		}},
		Invocations: []sarifInvocation{sarifInvocationOf(c)},
		Results:     []sarifResult{},
		ColumnKind:  "unicodeCodePoints",
	}
	index := map[string]int{}
	problems, uses := c.problems(), map[string][]placed{}
	for _, x := range problems[:min(len(problems), mostResults)] {
		id := x.title() // some readers keep one result for each rule and line
		if _, known := index[id]; !known {
			index[id] = len(run.Tool.Driver.Rules)
			run.Tool.Driver.Rules = append(run.Tool.Driver.Rules, sarifRuleOf(x))
		}
		result := sarifOf(x, run.Tool.Driver.Rules[index[id]].ID, index[id])
		sum := result.Fingerprints[fingerprintKey]
		use := placed{row: x.row, defect: x.defect}
		if !slices.Contains(uses[sum], use) {
			uses[sum] = append(uses[sum], use)
		}
		if i := slices.Index(uses[sum], use); i > 0 { // scenarios share a name, or defects a row
			result.Fingerprints[fingerprintKey] = fmt.Sprintf("%s:%d", sum, i+1)
		}
		result.Fingerprints[githubKey] = cmp.Or(result.Fingerprints[defectKey], result.Fingerprints[fingerprintKey])
		run.Results = append(run.Results, result)
	}
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	return encoder.Encode(sarifLog{sarifSchema, sarifVersion, []sarifRun{run}})
}

// sarifInvocationOf has the gaps as notifications, which raise no alerts. A campaign that is unknown because it is
// unfinished is unsuccessful, or its readers would close the alerts that it did not get to.
func sarifInvocationOf(c *Campaign) sarifInvocation {
	cutShort := c.Unknown() && len(c.unfinished()) > 0
	invocation := sarifInvocation{ExecutionSuccessful: c.Complete && !cutShort, ExitCode: c.ExitCode}
	for _, g := range c.Gaps {
		n := sarifNotification{sarifReference{visible.Line(g.Kind)}, Note, sarifText(visible.Line(g.words()))}
		if g.Blocking {
			n.Level = Warning
		}
		invocation.Notifications = append(invocation.Notifications, n)
	}
	return invocation
}

// sarifText doubles braces, which would otherwise enclose a placeholder (section 3.11.5 of SARIF 2.1.0).
func sarifText(text string) sarifMessage {
	return sarifMessage{strings.NewReplacer("{", "{{", "}", "}}").Replace(text)}
}

func sarifRuleOf(x placed) sarifRule {
	id := x.title()
	short, description := strings.ReplaceAll(id, "-", " "), descriptions[id]
	if x.defect != nil {
		id = visible.Line(id)
		short = id
		description = cmp.Or(description, "The code under test has the defect "+id+", or an entry for it is out of date.")
	}
	if description == "" {
		description = "The code under test violates " + id + ": " +
			cmp.Or(checker.About(checker.Property(id)), "see the message") + "."
	}
	return sarifRule{
		ID: id, ShortDescription: sarifText(short),
		FullDescription: sarifText(description),
		Help:            sarifText(description + " The command in the message reproduces it."),
	}
}

func sarifOf(x placed, rule string, index int) sarifResult {
	text := visible.Line(x.row.Scenario+", "+x.row.Implementation+": "+x.problem.words()) + x.advice()
	if x.problem.Command != "" {
		text += "\nRun it again: " + visible.Line(x.problem.Command)
	}
	file, line := x.location()
	result := sarifResult{
		RuleID: rule, RuleIndex: index, Level: string(x.problem.Severity), Message: sarifText(text),
		Locations: []sarifLocation{{
			Physical: sarifPhysical{sarifArtifact{fileURI(file)}, sarifRegion{line}},
			Logical: []sarifLogical{{
				FullyQualifiedName: visible.Line(x.row.Scenario + "/" + x.row.Implementation), Kind: "module",
			}},
		}},
		Fingerprints: map[string]string{fingerprintKey: fingerprint(x)},
		Properties: sarifBag{
			Scenario: visible.Line(x.row.Scenario), Implementation: visible.Line(x.row.Implementation), Kind: x.problem.Kind,
			Seeds: x.problem.Seeds, Command: visible.Line(x.problem.Command), Folder: visible.Line(x.problem.Folder),
			Property: x.problem.Property, Plan: visibleLines(x.problem.Plan),
		},
	}
	if d := x.defect; d != nil {
		result.Properties.Defect, result.Fingerprints[defectKey] = d.Name, digest(d.Implementation, d.label())
		result.Fingerprints[identityKey] = digest(d.Implementation, d.Name, d.Identity)
		bag := &result.Properties
		bag.Signatures, bag.Under, result.Rank = d.Signatures, d.Under, sarifRanks[d.Level]
		bag.Level, bag.Effect, bag.Precondition = d.Level, d.Effect, d.Precondition
	}
	return result
}

func visibleLines(texts []string) []string {
	var lines []string
	for _, text := range texts {
		lines = append(lines, visible.Line(text))
	}
	return lines
}

// fingerprint identifies a problem across runs, whatever its seeds, counts and wording.
func fingerprint(x placed) string {
	return digest(x.row.Scenario, x.row.Implementation, x.problem.Kind, x.problem.Property)
}

func digest(parts ...string) string {
	sum := sha256.New()
	for _, part := range parts {
		_, _ = io.WriteString(sum, part+"\x00")
	}
	return hex.EncodeToString(sum.Sum(nil)[:16])
}

// fileURI returns a relative URI. A file outside the working directory is reduced to its name.
func fileURI(file string) string {
	file = path.Clean(strings.ReplaceAll(file, "\\", "/"))
	if path.IsAbs(file) || file == ".." || strings.HasPrefix(file, "../") || strings.Contains(file, ":/") {
		file = path.Base(file)
	}
	return (&url.URL{Path: file}).EscapedPath()
}
