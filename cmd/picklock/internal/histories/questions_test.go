package histories_test

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// questions has each question that check can ask, by the advice that only it gives.
var questions = []string{
	"--value lock", "--client owner", "--client worker", "--renewal session", "--renewal holder", "--refusal renew",
	`"own_lease"`, `rename it to "renew"`,
}

var (
	questionText = regexp.MustCompile(`line \d+: (.*), and the verdict depends on that: (.*), or else (.*)`)
	quotedName   = regexp.MustCompile(`"\w+"`)
	advisedFlag  = regexp.MustCompile(`--\w+( \w+)?`)
)

// questionIn returns the entry of questions that a message asks, or "".
func questionIn(message string) string {
	for _, advice := range questions {
		if strings.Contains(message, advice) {
			return advice
		}
	}
	return ""
}

// follow does what a user would do who takes one half of a question's advice.
func follow(t *testing.T, file, flags, doubt, advice string) (newFile, newFlags string) {
	t.Helper()
	name, flag := quotedName.FindString(doubt), advisedFlag.FindString(advice)
	switch {
	case strings.HasPrefix(advice, "rename it"):
		return strings.ReplaceAll(file, name, quotedName.FindString(advice)), flags
	case strings.HasPrefix(advice, "record it"):
		lease, err := time.ParseDuration(doubt[strings.LastIndex(doubt, " ")+1:])
		if err != nil {
			t.Fatal(err)
		}
		field := fmt.Sprintf("%s:%d", quotedName.FindString(advice), lease.Milliseconds())
		return regexp.MustCompile(name+`:\d+`).ReplaceAllString(file, field), flags
	case flag == "--lease":
		return file, flags + " --lease 1h"
	}
	return file, flags + " " + flag
}

// answerAll follows each question in both ways, and returns for each verdict that it reaches whether it is a violation.
func answerAll(t *testing.T, file, flags string, asked map[string]int) (violated []bool) {
	t.Helper()
	code, output := check(file, flags)
	if code != cli.ExitUsage && code != cli.ExitInternal {
		return []bool{code == cli.ExitViolation}
	}
	question := questionIn(output)
	parts := questionText.FindStringSubmatch(output)
	if question == "" || parts == nil || strings.Count(flags, "--") > 12 {
		t.Fatalf("with %s there is neither a verdict nor a new question: %s\n%s", flags, output, file)
	}
	asked[question]++
	for _, advice := range parts[2:] {
		newFile, newFlags := follow(t, file, flags, parts[1], advice)
		violated = append(violated, answerAll(t, newFile, newFlags, asked)...)
	}
	if !slices.Contains(violated, true) || !slices.Contains(violated, false) {
		t.Errorf("with %s all answers give the same verdict: %s\n%s", flags, output, file)
	}
	return violated
}

func TestAnswersToAQuestionGiveDifferentVerdicts(t *testing.T) {
	long.ForChange(t)
	count := uint64(2000)
	if long.IsRelease() {
		count = 20_000
	}
	asked := map[string]int{}
	for seed := *firstSeed; seed < *firstSeed+count && !t.Failed(); seed++ {
		flags := noisyFlags[seed%uint64(len(noisyFlags))]
		answerAll(t, drawNoisyHistory(seed).String(), "--time-unit ms "+flags, asked)
	}
	t.Logf("questions in %d histories: %v", count, asked)
	for _, question := range questions {
		if asked[question] == 0 {
			t.Errorf("no history raised the question with the advice %s", question)
		}
	}
}

func TestGuideListsEachQuestion(t *testing.T) {
	guide, err := os.ReadFile("../../../../docs/guides/histories.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(guide), "### Open questions")
	section, _, _ = strings.Cut(strings.ReplaceAll(section, "`", ""), "\n#")
	for _, question := range questions {
		if !strings.Contains(section, strings.ReplaceAll(question, `"`, "")) {
			t.Errorf("the guide lacks the question with the advice %s", question)
		}
	}
}
