package point

import (
	"math/rand/v2"
	"slices"
	"strings"
)

// entangled lists the bugs that are not independent: they are mistakes in one decision of the program, or one bypasses
// the code of another. Two bugs that share no line here each need their own repair.
var entangled = []string{
	"getset setnxexpire nottl",
	"hostkey entrykey midnightkey",
	"plaindel getdel sharedtoken", "plaindel encodedtoken",
	"sharedtoken renewforeign",
	"keeponerror cancelrelease earlyrelease",
	"ignorerefusal refuseddel",
	"nottl shortlease", "nottl latestart", "nottl clientclock", "nottl requestedtimeout", "nottl renewgivesup",
	"readfirst norecheck", "writelast asyncwrite",
	"neverstepdown leadsonerror", "neverstepdown renewforeign", "dutyafterstop dutyafterrelease",
	"wakeup absent timeoutwins", "absent missedwatch",
	"leavenode lostcreate lostlisting nosync",
}

func independent(a, b Bug) bool {
	return a.Word != b.Word && !slices.ContainsFunc(entangled, func(line string) bool {
		has := func(b Bug) bool { return slices.Contains(strings.Fields(line), strings.TrimPrefix(b.Word, "bug-")) }
		return has(a) && has(b)
	})
}

// Pairs draws n points with two independent bugs, by adding one to the points of Sample. One of the two can still mask
// the other at run time: nobody deletes the lock of another if each has its own key.
func Pairs(seed uint64, n int) (pairs []Point) {
	random := rand.New(rand.NewPCG(seed, 1))
	for _, p := range Sample(seed, 2*n, "") {
		fitting := slices.DeleteFunc(slices.Clone(bugs), func(b Bug) bool {
			return p.Has(b.Word) || !p.with(b.Word).Valid()
		})
		if len(fitting) > 0 && len(pairs) < n {
			pairs = append(pairs, p.with(fitting[random.IntN(len(fitting))].Word))
		}
	}
	return pairs
}
