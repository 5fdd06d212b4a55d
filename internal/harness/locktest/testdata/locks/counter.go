//go:build counter

package locks

import "strconv"

var issued int

func countedToken() string {
	issued++
	return strconv.Itoa(issued)
}
