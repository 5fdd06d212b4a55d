package zookeeper

import "testing"

func TestIsFailure(t *testing.T) {
	failedMulti := func(code Code) reply {
		return reply{Op: opMulti, Results: []reply{
			{Op: opError}, {Op: opError, Err: code}, {Op: opError, Err: runtimeInconsistency},
		}}
	}
	withoutData := reply{Op: opGetData}
	withoutData.Stat.Czxid = 1<<32 | 7
	for name, test := range map[string]struct {
		reply reply
		want  bool
	}{
		"a node that exists":            {reply{Op: opCreate, Err: nodeExists}, false},
		"no permission":                 {reply{Op: opCreate, Err: noAuth}, true},
		"a multi that succeeds":         {reply{Op: opMulti, Results: []reply{{Op: opCreate, Path: "/a"}}}, false},
		"a node that exists in a multi": {failedMulti(nodeExists), false},
		"no permission in a multi":      {failedMulti(noAuth), true},
		"a node without data":           {withoutData, false},
	} {
		if got := IsFailure(appendReply(nil, &test.reply)); got != test.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
