package porcupinepage

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestStatesStayText(t *testing.T) {
	const (
		before = "const data = "
		data   = `{"Partitions":[{"PartialLinearizations":[[{"Index":0,"StateDescription":"held by <b>n1</b>"}]]}]}`
	)
	var page strings.Builder
	err := Write(&page, []byte(before+data))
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
