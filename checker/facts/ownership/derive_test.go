package ownership

import (
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/keys"
)

func TestDerive(t *testing.T) {
	type tenure struct {
		machine         string
		ending          Ending
		end             time.Duration
		writes, foreign int
	}
	earlier, later := &keys.Call{}, &keys.Call{}
	take := Write{Machine: "c1", Call: later, Sent: 1, Time: 1, Expires: 30, Created: true, Leased: true}
	member := Write{Machine: "c1", Time: 1, Created: true, Added: []string{"a"}}
	for name, test := range map[string]struct {
		writes []Write
		want   []tenure
	}{
		"renewed and released": {
			[]Write{
				take,
				{Machine: "c1", Time: 20, Expires: 50, Leased: true, OnlyTTL: true},
				{Machine: "c1", Sent: 40, Time: 40, Gone: true},
			},
			[]tenure{{"c1", Released, 40, 2, 0}},
		},
		"expired, and then deleted under its successor": {
			[]Write{take, {Machine: "c2", Time: 41, Created: true}, {Machine: "c1", Sent: 42, Time: 42, Gone: true}},
			[]tenure{{"c1", Expired, 30, 1, 0}, {"c2", Deleted, 42, 1, 1}},
		},
		"late delete of an earlier call": {
			[]Write{take, {Machine: "c1", Call: earlier, Time: 5, Gone: true}},
			[]tenure{{"c1", Deleted, 5, 1, 1}},
		},
		"overwritten": {
			[]Write{take, {Machine: "c2", Time: 5}},
			[]tenure{{"c1", Replaced, 5, 1, 1}, {"c2", Standing, keys.Forever, 1, 0}},
		},
		"renewed by another": {
			[]Write{take, {Machine: "c2", Time: 5, Expires: 35, Leased: true, OnlyTTL: true}},
			[]tenure{{"c1", Expired, 35, 1, 1}, {"c2", Expired, 35, 1, 0}},
		},
		"released after another has set its TTL": {
			[]Write{
				take,
				{Machine: "c2", Time: 5, Expires: 35, Leased: true, OnlyTTL: true},
				{Machine: "c1", Sent: 6, Time: 6, Gone: true},
			},
			[]tenure{{"c1", Released, 6, 1, 1}, {"c2", Deleted, 6, 1, 0}},
		},
		"lost by the server": {
			[]Write{take, {Machine: "c2", Time: 5, Created: true}},
			[]tenure{{"c1", Lost, 5, 1, 0}, {"c2", Standing, keys.Forever, 1, 0}},
		},
		"on another server": {
			[]Write{take, {Slot: keys.Slot{Server: "redis2"}, Machine: "c2", Time: 5, Gone: true}},
			[]tenure{{"c1", Expired, 30, 1, 0}},
		},
		"ended with its session": {
			[]Write{{Machine: "c1", Created: true, Ephemeral: true}, {Time: 9, Gone: true, Lapses: true}},
			[]tenure{{"c1", Expired, 9, 1, 0}},
		},
		"members share a key": {
			[]Write{
				member,
				{Machine: "c2", Time: 2, Added: []string{"b"}},
				{Machine: "c1", Time: 3},
				{Machine: "c1", Time: 4, Removed: []string{"a"}},
			},
			[]tenure{{"c1", Released, 4, 2, 0}, {"c2", Standing, keys.Forever, 1, 0}},
		},
		"member removed by another": {
			[]Write{member, {Machine: "c2", Time: 2, Removed: []string{"a"}}},
			[]tenure{{"c1", Deleted, 2, 1, 1}},
		},
	} {
		var writes []*Write
		for i, w := range test.writes {
			w.Position = i
			writes = append(writes, &w)
		}
		var got []tenure
		for _, x := range Derive(writes) {
			got = append(got, tenure{x.Taken().Machine, x.Ending, x.End, len(x.Writes), len(x.Foreign)})
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%s: got %v, want %v", name, got, test.want)
		}
	}
}
