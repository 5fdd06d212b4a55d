package quantity

import (
	"math"
	"strconv"
)

// PercentUp renders an upper bound on a share above zero, rounded up to two digits: "17 %", "0.96 %".
func PercentUp(share float64) string {
	scale := math.Pow(10, 1-math.Floor(math.Log10(100*share)))
	return strconv.FormatFloat(math.Ceil(100*share*scale)/scale, 'f', -1, 64) + " %"
}
