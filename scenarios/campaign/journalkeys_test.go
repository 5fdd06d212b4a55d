package campaign

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestRemovedKeysAreDropped(t *testing.T) {
	const removed = `"aliases": "a", "formerly": "b", "previously": "c", "former_signature": "d", `
	line := func(keys string) []byte {
		return []byte(`{"row": 2, "ran": 3, "defects": [{` + keys + `"name": "a/b/c", "seeds": 3, "variants": [{` + keys +
			`"signature": "job", "seeds": 2}, {"signature": "loop", "seeds": 1}]}]}`)
	}
	var want block
	err := decode(line(""), &want)
	if err != nil {
		t.Fatal(err)
	}
	got, err := decodeBlock(line(removed))
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Errorf("%v\n%s", err, diff)
	}
	_, err = decodeBlock(line(`"never_written": 1, `))
	if err == nil {
		t.Error("an unknown key is accepted")
	}
	d, err := decodeDocument([]byte(`{"oversleep": true, "sparing": ["python/Lock"]}`))
	if err != nil || !d.Oversleep {
		t.Errorf("campaign.json is read as %+v: %v", d, err)
	}
}

func TestStoredDefectWithoutVariantsGetsOne(t *testing.T) {
	b, err := decodeBlock([]byte(`{"ran": 3, "defects": [{"name": "a/b/c", "seeds": 3, "source": "lock.go:7"}]}`))
	parts := b.variants()
	if err != nil || len(parts) != 1 || parts[0].Seeds != 3 || parts[0].Source != "lock.go:7" {
		t.Errorf("the variants are %+v: %v", parts, err)
	}
}
