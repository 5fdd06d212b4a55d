package faults

import "testing"

// TestDescribe tells one fault of each kind, and those that name what a request is for.
func TestDescribe(t *testing.T) {
	told := map[Kind]bool{}
	for _, test := range []struct{ text, machine, who, what string }{
		{"crash c1 silent at 12s", "c1", "c1", "crashes"},
		{"restart redis empty at 20s", "redis", "redis", "restarts without its data"},
		{"restart c1 as new at 15s", "c1", "c1", "restarts with a new identity"},
		{"restart c1 at 15s", "c1", "c1", "restarts"},
		{"pause holder for 12s on holder before DEL", "c2", "c2", "is paused for 12.000 s"},
		{"clock redis step -5s at 3s", "redis", "redis", "its clock jumps back by 5.000 s"},
		{"clock redis step +5s at 3s", "redis", "redis", "its clock jumps forward by 5.000 s"},
		{"clock c2 offset +1.73s", "c2", "c2", "its clock is set 1.730 s ahead"},
		{"clock c2 offset -1.73s", "c2", "c2", "its clock is set 1.730 s behind"},
		{"clock c2 drift -200ppm", "c2", "c2", "its clock runs 0.02 % too slow"},
		{"clock c2 jitter 5ms", "c2", "c2", "each reading of its clock is off by up to 0.005 s"},
		{
			"lose request of c1>redis silent on c1 before DEL", "", "c1",
			"its DEL to redis is lost before it is executed",
		},
		{
			"lose reply of c1>redis on c1 before SETNX", "", "c1",
			"its SETNX is executed by redis, but the reply is lost",
		},
		{
			"lose reply of c1>redis on c1 before EVAL or on c1 before EVALSHA", "", "c1",
			"its script is executed by redis, but the reply is lost",
		},
		{
			"lose request of c1>redis on c1 before EVAL or on c1 before GET", "", "c1",
			"its request to redis is lost before it is executed",
		},
		{"lose request of c1>redis at 1s", "", "c1", "its request to redis is lost before it is executed"},
		{"delay request of c1>redis by 11s on c1 before GET", "", "c1", "its GET to redis is delayed by 11.000 s"},
		{"delay reply of c2>redis by 3s at 1s", "", "c2", "the reply from redis is delayed by 3.000 s"},
		{
			"delay reply of c2>redis by 3s on c2 before GET #2", "", "c2",
			"the reply from redis to its GET is delayed by 3.000 s",
		},
		{
			"slow c1-redis by 400ms for 10s at 5s", "", "network",
			"adds 0.400 s between c1 and redis for 10.000 s",
		},
		{"slow c1>redis by 400ms for 10s at 5s", "", "network", "adds 0.400 s from c1 to redis for 10.000 s"},
		{
			"cut c1-redis for 6s silent on c1 after SETNX", "", "network",
			"partition between c1 and redis for 6.000 s",
		},
		{"cut c1>redis for 6s at 2s", "", "network", "partition from c1 to redis for 6.000 s, with connection resets"},
		{"down timeserver for 4s at 8s", "timeserver", "timeserver", "is down for 4.000 s, which resets all its connections"},
		{"expire session of holder at 1s", "c2", "c2", "the server expires its session"},
		{"preset counter of /lock on zookeeper to 7", "zookeeper", "zookeeper", "the counter of /lock shows 7"},
		{"add /lock/x on zookeeper at 1s", "zookeeper", "zookeeper", "a third party adds /lock/x"},
		{"add job as list on redis", "redis", "redis", "a third party adds the list job"},
		{"remove job on redis at 1s", "redis", "redis", "a third party removes job"},
		{
			"delay event of c2>redis by 3s at 1s", "", "c2",
			"the next event that redis sends it is delayed by 3.000 s",
		},
		{"lose event of c2>redis on c2 after SUBSCRIBE", "", "c2", "the next event that redis sends it gets lost"},
		{
			"repeat event of c2>redis after 300ms at 1s", "", "c2",
			"the next event that redis sends it is repeated 0.300 s later",
		},
		{"starve timers of holder for 3s at 1s", "c1", "c1", "the timers of its lock do not fire for 3.000 s"},
		{
			"reorder timers of c1 for 3s at 1s", "c1", "c1",
			"the timers of its lock do not fire for 3.000 s, and then the last one first",
		},
		{"cancel call of next at 1s", "c3", "c3", "its call is cancelled"},
		{"roll back redis by 2s at 3s", "redis", "redis", "restarts without the writes of the last 2.000 s"},
		{"fail over redis at 3s", "redis", "redis", "fails over to a replica"},
		{
			"fail over redis to replica2 losing nothing while the old one goes on for 2s at 3s", "redis", "redis",
			"fails over to replica2, which has every write; the old primary keeps serving for 2.000 s",
		},
		{"cancel call of c3 as timeout at deadline of holder +1ms", "c3", "c3", "its call times out"},
		{"gap of c1 for 2s before release", "c1", "c1", "its message takes 2.000 s longer"},
		{"end wait of c2 in stall of c1", "c2", "c2", "goes on with its program"},
		{"end work of c1 before renewal", "c1", "c1", "finishes its work"},
		{"cancel caller of c3 at 1s", "c3", "c3", "its caller is cancelled"},
		{
			"fail script of c1>redis at write #2 on c1 before EVAL", "", "c1",
			"its script fails on redis at one of its writes, and the earlier ones stay",
		},
		{"clock c2 unit 1s", "c2", "c2", "its clock counts units of 1.000 s where milliseconds are expected"},
		{
			"lose reply to acquire #2 of c1 to redis", "", "c1",
			"its acquire request is executed by redis, but the reply is lost",
		},
		{"lose release of c1 to redis2", "", "c1", "its release request to redis2 is lost before it is executed"},
		{"delay outer-release of c1 to redis by 50ms", "", "c1", "its release request to redis is delayed by 0.050 s"},
		{"delay clean-up of c1 to redis by 50ms", "", "c1", "its clean-up request to redis is delayed by 0.050 s"},
		{
			"delay reply to renewal of c1 to redis by 2s", "", "c1",
			"the reply from redis to its renewal request is delayed by 2.000 s",
		},
		{"delay write #3 of c1 by 2s", "", "c1", "its write request to a server is delayed by 2.000 s"},
		{"evict j* on redis at 1s", "redis", "redis", "evicts the keys with a time to live that match j*"},
		{"loading redis for 2s at 1s", "redis", "redis", "answers LOADING for 2.000 s"},
		{"noreplicas redis for 2s at 1s", "redis", "redis", "answers NOREPLICAS to writes for 2.000 s"},
		{"misconf redis for 2s at 1s", "redis", "redis", "answers MISCONF to writes for 2.000 s"},
		{"drop 0.5%", "", "network", "drops 0.5 % of the packets on all links"},
		{"drop 5 % of c1>redis for 2s at 1s", "", "network", "drops 5 % of the packets from c1 to redis for 2.000 s"},
		{"clusterdown redis for 2s at 1s", "redis", "redis", "answers CLUSTERDOWN for 2.000 s"},
		{"oom redis for 2s at 1s", "redis", "redis", "answers OOM to writes for 2.000 s"},
		{"busy redis for 2s at 1s", "redis", "redis", "answers BUSY for 2.000 s"},
		{"delay expiry on redis by 2s", "redis", "redis", "announces expired keys 2.000 s late"},
		{"migrate slots of redis for 2s at 1s", "redis", "redis", "migrates its slots to another shard over 2.000 s"},
		{"stall c1 before lock.go:45 for 2s", "c1", "c1", "a thread stalls before lock.go:45 for 2.000 s"},
		{"stall c1 before site #3 for 2s", "c1", "c1", "a thread stalls before preemption point 3 for 2.000 s"},
		{"pause holder for 2s in its section", "c2", "c2", "is paused for 2.000 s"},
		{"pause holder for 2s before release", "", "holder", "is paused for 2.000 s"},
	} {
		fault, err := Parse(test.text)
		if err != nil {
			t.Errorf("the test is wrong: %v", err)
			continue
		}
		told[fault.Kind] = true
		if who, what := fault.Describe(test.machine); who != test.who || what != test.what {
			t.Errorf("%s:\n got %s: %s\nwant %s: %s", test.text, who, what, test.who, test.what)
		}
	}
	for _, kind := range Kinds() {
		if !told[kind] {
			t.Errorf("no fault such as %q is told", kind.Syntax())
		}
	}
}

func TestLabel(t *testing.T) {
	for _, test := range []struct{ text, machine, want string }{
		{"pause holder for 412ms on holder before DEL", "c2", "pause c2 for 0.412 s"},
		{"pause holder for 412ms before release", "", "pause holder for 0.412 s"},
		{"clock timeserver step +10s at 1s", "timeserver", "clock timeserver step +10.000 s"},
		{"clock timeserver step -2.5s at 1s", "timeserver", "clock timeserver step -2.500 s"},
		{"clock c1 drift -200ppm", "c1", "clock c1 drift -200ppm"},
		{"add /lock/x on zookeeper", "zookeeper", "add /lock/x"},
		{"lose reply of c1>redis silent on c1 after SETNX", "", "lose reply of c1>redis silent"},
		{"lose reply to request #2 of acquire #3 of c1 silent", "", "lose reply to request #2 of acquire #3 of c1 silent"},
		{"delay write of c1 by 2s", "", "delay write of c1 by 2.000 s"},
	} {
		fault, err := Parse(test.text)
		if err != nil {
			t.Fatal(err)
		}
		if got := fault.Label(test.machine); got != test.want {
			t.Errorf("%q: got %q, want %q", test.text, got, test.want)
		}
	}
}
