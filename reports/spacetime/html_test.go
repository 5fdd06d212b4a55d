package spacetime

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"html"
	"regexp"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	_ "github.com/picklock-dev/picklock/internal/dev/seeded"
)

// small is a page with one of everything.
func small() *Page {
	return &Page{
		Title: "small", Facts: []Fact{{"seed", "1"}}, Verdicts: []Verdict{{"mutual-exclusion", "violated", "two", 3}},
		Lanes: []Lane{{Name: "c1"}, {Name: "c2"}, {Name: "redis", Server: true}},
		Events: []Event{
			{Kind: Send, Lane: 0, Peer: 2, Cause: None, Label: "GET job", Detail: "GET job", SkewKnown: true, Entry: 1},
			{Time: 2e6, Kind: Deliver, Lane: 2, Peer: 0, Cause: 0, Label: "GET job", Entry: 2},
			{Time: 2e6, Kind: Send, Lane: 2, Peer: 0, Cause: 1, Label: "nil", Entry: 3},
			{Time: 3e6, Kind: Drop, Lane: 0, Peer: 2, Cause: 2, Label: "lost", Skew: time.Second, SkewKnown: true, Entry: 4},
			{Time: 3e6, Kind: OK, Lane: 1, Peer: None, Cause: None, Label: "has job", Index: 1},
			{Time: 9e9, Kind: Phase, Lane: None, Peer: None, Cause: None, Label: "the end", Index: 3},
		},
		Bars: []Bar{
			{Kind: Hold, Lane: 0, Owner: 0, From: 0, To: 5e6, Start: 0, End: None},
			{Kind: Overlap, Lane: 0, Owner: 0, From: 3e6, To: 5e6, Start: 4, End: None},
		},
		Bands: []Band{{Kind: Paused, Lanes: []int{1}, From: 0, To: 1e6, Label: "pause c2"}},
		Story: &Story{
			Headline: "Two holders", Steps: []Step{
				{Number: 1, Time: 3e6, Who: "c2", Lane: 1, Text: "is told: it holds", Event: 4},
				{Number: 2, Time: 5e6, Who: "picklock", Lane: None, Text: "ends all", Event: None},
			},
		},
	}
}

func render(t testing.TB, p *Page) string {
	t.Helper()
	var b bytes.Buffer
	if err := p.WriteHTML(&b); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// TestHTMLIsSelfContained checks that the file refers to nothing outside, and that its policy is about its own parts.
func TestHTMLIsSelfContained(t *testing.T) {
	text := render(t, small())
	for _, forbidden := range []string{"http://", "https://", "src=", "@import", "url(//", "<link", "{{", "eval(", "innerHTML"} {
		for _, found := range regexp.MustCompile(regexp.QuoteMeta(forbidden)+".{0,40}").FindAllString(text, -1) {
			if !strings.Contains(found, "www.w3.org/2000/svg") {
				t.Errorf("the page has %q in it", found)
			}
		}
	}
	written := regexp.MustCompile(`Content-Security-Policy" content="([^"]*)"`).FindStringSubmatch(text)
	policy := html.UnescapeString(written[1])
	for _, part := range []struct{ directive, begin, end string }{
		{"style-src", "<style>", "</style>"}, {"script-src", "<script>", "</script>"},
	} {
		_, after, _ := strings.Cut(text, part.begin)
		content, _, _ := strings.Cut(after, part.end)
		sum := sha256.Sum256([]byte(content))
		want := part.directive + " 'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
		if len(content) < 1000 || !strings.Contains(policy, want) {
			t.Errorf("the policy %q lacks %q", policy, want)
		}
	}
	if !strings.HasPrefix(policy, "default-src 'none'") || strings.Contains(policy, "unsafe") {
		t.Errorf("the policy is %q", policy)
	}
	if again := render(t, small()); again != text {
		t.Error("equal pages give different bytes")
	}
}

// TestEncodingReadsBack decodes the data of a page and compares.
func TestEncodingReadsBack(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		p := small()
		text := rapid.SampledFrom([]string{"plain", "</script>", "<!--", "\u2028", "\"'\\", "{{script}}", "", "é"})
		n := rapid.IntRange(0, 20).Draw(t, "events")
		p.Events, p.Bars, p.Story, p.Verdicts = nil, nil, nil, nil
		now := time.Duration(0)
		for i := range n {
			now += time.Duration(rapid.SampledFrom([]int64{0, 1, 5e6, 3e12}).Draw(t, "gap"))
			e := Event{
				Time: now, Kind: Kind(rapid.IntRange(0, int(Belief)).Draw(t, "kind")),
				Lane: rapid.IntRange(None, 2).Draw(t, "lane"), Peer: rapid.IntRange(None, 2).Draw(t, "peer"),
				Cause: rapid.IntRange(None, i-1).Draw(t, "cause"), Label: text.Draw(t, "label"), Detail: text.Draw(t, "detail"),
				Bent: rapid.Bool().Draw(t, "bent"), Control: rapid.Bool().Draw(t, "control"),
			}
			if e.Lane != None && rapid.Bool().Draw(t, "known") {
				e.SkewKnown, e.Skew = true, time.Duration(rapid.Int64Range(-1e15, 1e15).Draw(t, "skew"))
			}
			if rapid.Bool().Draw(t, "traced") {
				e.Entry = uint64(i + 1)
			} else {
				e.Index = int64(2*i + 1)
			}
			p.Events = append(p.Events, e)
		}
		packed, err := p.pack()
		if err != nil {
			t.Fatal(err)
		}
		r, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(packed)))
		if err != nil {
			t.Fatal(err)
		}
		var e encoded
		if err := json.NewDecoder(r).Decode(&e); err != nil {
			t.Fatal(err)
		}
		for i, got := range decodeEvents(&e) {
			if got != p.Events[i] {
				t.Fatalf("event %d is %+v, want %+v", i, got, p.Events[i])
			}
		}
	})
}

// decodeEvents undoes columns, as the page's script does.
func decodeEvents(e *encoded) []Event {
	at := func(column []int, i int) int {
		if i < len(column) {
			return column[i]
		}
		return 0
	}
	at64 := func(column []int64, i int) int64 {
		if i < len(column) {
			return column[i]
		}
		return 0
	}
	c := &e.Events
	skews := make([]time.Duration, len(e.Lanes))
	var events []Event
	var last Event
	for i := range c.Count {
		last.Time += time.Duration(at64(c.Time, i))
		flags := at(c.Flags, i)
		x := Event{
			Time: last.Time, Kind: Kind(at(c.Kind, i)), Lane: at(c.Lane, i) - 1, Peer: at(c.Peer, i) - 1, Cause: None,
			Label: e.Strings[at(c.Label, i)], Detail: e.Strings[at(c.Detail, i)], Bent: flags&flagBent != 0,
			Control: flags&flagControl != 0, SkewKnown: flags&flagSkew != 0,
		}
		if back := at(c.Cause, i); back != 0 {
			x.Cause = i - back
		}
		if x.SkewKnown {
			skews[x.Lane] += time.Duration(at64(c.Skew, i))
			x.Skew = skews[x.Lane]
		}
		if d := at64(c.Entry, i); d != 0 {
			last.Entry += uint64(d)
			x.Entry = last.Entry
		}
		if d := at64(c.Index, i); d != 0 {
			last.Index += d
			x.Index = last.Index
		}
		events = append(events, x)
	}
	return events
}

// fullDisk takes so many writes.
type fullDisk int

func (d *fullDisk) Write(p []byte) (int, error) {
	if *d--; *d < 0 {
		return 0, errors.New("the disk is full")
	}
	return len(p), nil
}

func TestHTMLOnAFullDisk(t *testing.T) {
	for room := range 15 {
		disk := fullDisk(room)
		if err := small().WriteHTML(&disk); err == nil {
			t.Errorf("after %d writes the disk is full, and nobody says so", room)
		}
	}
	disk := fullDisk(15)
	if err := small().WriteHTML(&disk); err != nil {
		t.Error(err)
	}
}
