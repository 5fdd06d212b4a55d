package cases

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/internal/base/document"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/table/moment"
)

// The placeholders in the faults of a form.
const (
	anyMoment  = "WHEN"
	anyRequest = "REQUEST"
	anyLength  = "LENGTH"
)

// usualLength is that of a fault in the enumerated cases.
const usualLength = "1.4 leases"

// mixed names the case that the other keys of a column's file describe.
const mixed = "mixed"

const mostForms = 100

// form is one way in which a column's fault can happen: an entry under the key "compare" of its file.
type form struct {
	name   document.Text
	server string // "" = both kinds
	needs  use
	// servers limits it to the locks that have at least so many, and replicas is the least that its cases get.
	servers, replicas int
	// syncLimit or syncTimeout replaces the column's setting, unless both are 0.
	syncLimit   int
	syncTimeout time.Duration
	// mostServers is 0 if there is no such limit.
	mostServers int
	// statesReplicas keeps the drawn cases from choosing an ensemble.
	statesReplicas bool
	length         string
	// draws is "" if it has no drawn cases. The situations and the phases are those of the enumerated ones.
	draws      workloadKind
	drawnOnly  bool
	situations []situation
	phases     []moment.Phase
	// stage are the faults that prepare for the others, which have a placeholder if any has.
	stage, faults []string
}

type formFile struct {
	Name, Server, Clients    document.Text
	Servers, Replicas, Needs document.Text
	MostServers              document.Text `yaml:"most-servers"`
	SyncLimit                document.Text `yaml:"sync-limit"`
	SyncTimeout              document.Text `yaml:"sync-timeout"`
	ResendJitter             document.Text `yaml:"resend-jitter"` // ignored
	Length, Draw, Enumerate  document.Text
	Situations, During       []document.Text
	Program                  map[string][]document.Text
	Faults                   document.Lines
}

func readForms(text []byte) (all []form, err error) {
	var keys map[string]document.Value
	if document.Decode(text, &keys, "a scenario") != nil {
		return nil, nil //nolint:nilerr // the parser of scenarios has the better message
	}
	var written []formFile
	if err := keys["compare"].Decode(&written); err != nil {
		return nil, err
	}
	if len(written) > mostForms {
		return nil, keys["compare"].At(fmt.Errorf("compare: %d forms; want at most %d", len(written), mostForms))
	}
	taken := map[string]bool{mixed: true}
	for _, w := range written {
		if w.Name.Value == "" {
			return nil, keys["compare"].At(errors.New(`compare: each form needs a name, such as "name: silent"`))
		}
		if !scenarios.IsName(w.Name.Value) || taken[w.Name.Value] {
			return nil, document.At(w.Name, fmt.Errorf(
				"name %q: want lowercase letters, digits and dashes, and neither %q nor another form's name", w.Name.Value, mixed))
		}
		taken[w.Name.Value] = true
		f, err := w.read()
		if err != nil {
			return nil, document.At(w.Name, err)
		}
		all = append(all, f)
	}
	return all, nil
}

func (w *formFile) read() (f form, err error) {
	f = form{name: w.Name, server: strings.ToLower(w.Server.Value)}
	if f.server != "" && f.server != scenarios.RedisMachine && f.server != scenarios.ZooKeeperMachine {
		return f, document.At(w.Server, fmt.Errorf("server %q: want redis or zookeeper", w.Server.Value))
	}
	err = cmp.Or(readCount("servers", w.Servers, &f.servers), readCount("replicas", w.Replicas, &f.replicas),
		readCount("most-servers", w.MostServers, &f.mostServers), readCount("sync-limit", w.SyncLimit, &f.syncLimit),
		w.readSyncTimeout(&f), w.readDraws(&f), w.readNeeds(&f))
	if err != nil {
		return f, err
	}
	f.setFaults(w.Faults)
	f.phases, err = choose("during", w.During, namesOf(moment.Phases), moment.Phases)
	switch {
	case err != nil:
	case w.During != nil && !f.hasMoments():
		err = fmt.Errorf("during: no fault has %s or %s; add one, or remove the key", anyMoment, anyRequest)
	case w.Program != nil && w.Situations != nil:
		err = errors.New(`a form has either a "program" or "situations"; remove one`)
	case w.Program != nil:
		f.situations = []situation{{workload: w.workload()}}
	case w.Clients.Value != "":
		err = errors.New(`clients: the situations have three; add a "program", or remove the key`)
	default:
		f.situations, err = choose("situations", w.Situations, situationNames(), situations)
	}
	return f, err
}

func (w *formFile) readSyncTimeout(f *form) (err error) {
	if w.SyncTimeout.Value == "" {
		return nil
	}
	f.syncTimeout, err = quantity.ParseDuration(w.SyncTimeout.Value)
	switch {
	case err != nil || f.syncTimeout < time.Second:
		return document.At(w.SyncTimeout, fmt.Errorf("sync-timeout %q: want at least 1s", w.SyncTimeout.Value))
	case w.SyncLimit.Value != "":
		return document.At(w.SyncTimeout, errors.New(`sync-timeout: "sync-limit" sets the same; remove one`))
	}
	return nil
}

func (w *formFile) readDraws(f *form) error {
	f.length, f.statesReplicas = cmp.Or(w.Length.Value, usualLength), w.Replicas.Value != ""
	f.draws = workloadKind(strings.ToLower(w.Draw.Value))
	enumerate := strings.ToLower(cmp.Or(w.Enumerate.Value, "true"))
	f.drawnOnly = enumerate == "false"
	hasLength := slices.ContainsFunc(w.Faults, func(line document.Text) bool {
		return strings.Contains(line.Value, anyLength)
	})
	switch {
	case f.draws != "" && !slices.Contains(workloadKinds, f.draws):
		return document.At(w.Draw, fmt.Errorf("draw %q: want %s", w.Draw.Value, quantity.Choice(namesOf(workloadKinds))))
	case f.draws != "" && w.Program != nil:
		return document.At(w.Draw, errors.New(`a form has either a "program" or "draw"; remove one`))
	case !f.drawnOnly && enumerate != "true":
		return document.At(w.Enumerate, fmt.Errorf("enumerate %q: want true or false", w.Enumerate.Value))
	case f.drawnOnly && (f.draws == "" || w.Situations != nil || w.During != nil || w.Length.Value != ""):
		return document.At(w.Enumerate,
			errors.New(`enumerate: false needs "draw", and leaves no use for "situations", "during" and "length"`))
	case w.Length.Value != "" && !hasLength:
		return document.At(w.Length, fmt.Errorf("length: no fault has %s; add it, or remove the key", anyLength))
	}
	return nil
}

func namesOf[T ~string](items []T) (names []string) {
	for _, item := range items {
		names = append(names, string(item))
	}
	return names
}

func (f *form) setFaults(lines document.Lines) {
	for _, line := range lines {
		switch fault := strings.TrimSpace(line.Value); {
		case fault == "" || fault[0] == '#':
		case hasPlaceholder(fault):
			f.faults = append(f.faults, fault)
		default:
			f.stage = append(f.stage, fault)
		}
	}
	if f.faults == nil {
		f.stage, f.faults = nil, f.stage
	}
}

func readCount(key string, written document.Text, count *int) (err error) {
	const most = 15
	*count, err = strconv.Atoi(cmp.Or(written.Value, "0"))
	if err != nil || *count < 0 || *count > most {
		return document.At(written, fmt.Errorf("%s %q: want a number up to %d", key, written.Value, most))
	}
	return nil
}

// choose returns the items that a key names, or all of them if it names none.
func choose[T any](key string, written []document.Text, names []string, items []T) (chosen []T, err error) {
	named := map[string]bool{}
	for _, word := range written {
		if !slices.Contains(names, strings.ToLower(word.Value)) {
			return nil, document.At(word, fmt.Errorf("%s %q: want %s", key, word.Value, quantity.Choice(names)))
		}
		named[strings.ToLower(word.Value)] = true
	}
	for i, item := range items {
		if len(written) == 0 || named[names[i]] {
			chosen = append(chosen, item)
		}
	}
	return chosen, nil
}

func (w *formFile) workload() string {
	var text strings.Builder
	fmt.Fprintf(&text, "clients: %s\nprogram:\n", document.Quote(cmp.Or(w.Clients.Value, "3")))
	for _, client := range slices.Sorted(maps.Keys(w.Program)) {
		var steps []string
		for _, step := range w.Program[client] {
			steps = append(steps, document.Quote(step.Value))
		}
		fmt.Fprintf(&text, "  %s: [%s]\n", document.Quote(client), strings.Join(steps, ", "))
	}
	return text.String()
}

// fits reports whether the form is for the servers of a lock.
func (f *form) fits(s *scenarios.Scenario) bool {
	return cmp.Or(f.server, s.Server) == s.Server && s.Servers >= f.servers &&
		(f.mostServers == 0 || s.Servers <= f.mostServers)
}
