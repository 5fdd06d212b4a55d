package porcupinepage

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"
)

func TestStatesStayText(t *testing.T) {
	const (
		before = "const data = "
		data   = `{"Partitions":[{"History":[{}],
"PartialLinearizations":[[{"Index":0,"StateDescription":"held by <b>n1</b>"}]]}]}`
	)
	var page strings.Builder
	_, err := writeSorted(&page, []byte(before+data), Caption{})
	if err != nil {
		t.Fatal(err)
	}
	var got searchData
	err = json.Unmarshal([]byte(strings.TrimPrefix(page.String(), before)), &got)
	if err != nil {
		t.Fatal(err)
	}
	if state := got.Partitions[0].PartialLinearizations[0][0].StateDescription; state != "held by &lt;b&gt;n1&lt;/b&gt;" {
		t.Errorf("the state is %q", state)
	}
}

func TestPageOpensOnTheBlamedOperation(t *testing.T) {
	model := porcupine.Model{
		Init: func() any { return false },
		Step: func(held, _, _ any) (bool, any) { return !held.(bool), true },
	}
	for blamed := range 2 {
		grants := []porcupine.Operation{
			{ClientId: 7, Input: "c7", Call: 1, Return: 3}, {ClientId: 4, Input: "c4", Call: 2, Return: 4},
		}
		rows := NameRows(grants, func(o porcupine.Operation) string { return o.Input.(string) })
		_, info := porcupine.CheckOperationsVerbose(model, grants, 0)
		var page strings.Builder
		err := Write(&page, model, info, Caption{Headline: "const data = <b>", Rows: rows, Blamed: blamed})
		if err != nil || strings.Contains(page.String(), "<b>") {
			t.Fatalf("the headline is markup, or %v", err)
		}
		_, text, _ := strings.Cut(page.String(), "\n      const data = ")
		var data searchData
		err = json.NewDecoder(strings.NewReader(text)).Decode(&data)
		if err != nil {
			t.Fatal(err)
		}
		first := data.Partitions[0].PartialLinearizations[0]
		if len(first) != 1 || first[0].Index == blamed || !slices.Equal(data.Rows, []string{"c4", "c7"}) {
			t.Errorf("operation %d is blamed, and the page opens with %v in the rows %q", blamed, first, data.Rows)
		}
	}
}
