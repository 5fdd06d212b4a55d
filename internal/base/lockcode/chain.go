package lockcode

import (
	"path"
	"runtime"
	"slices"
	"strings"
)

var receiverMarks = strings.NewReplacer("(*", "", ")", "", "[...]", "")

// CallChain names the lock's functions in a stack, the outermost first, as "Mutex.renew > sleep". Without any, it
// names the outermost function of a client library, if there is one.
func CallChain(stack []runtime.Frame) string {
	var own []string
	library := ""
	for _, f := range slices.Backward(stack) {
		_, name, _ := strings.Cut(receiverMarks.Replace(path.Base(f.Function)), ".")
		switch {
		case Owns(f) && !slices.Contains(own, name): // the depth of a recursion varies
			own = append(own, name)
		case InClient(f) && library == "":
			library = name
		}
	}
	if own == nil {
		return library
	}
	return strings.Join(own, " > ")
}
