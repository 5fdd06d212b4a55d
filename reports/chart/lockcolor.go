package chart

import (
	"hash/crc32"
	"image/color"
	"slices"
	"strings"
)

// lockColors has a colour for each of coloredLocks, and then those that other locks share. Vermillion is reserved for
// violations.
var lockColors = []color.NRGBA{
	blue,
	black,
	green,
	purple,
	orange,
	{136, 34, 85, 255},
	skyBlue,
	{51, 34, 136, 255},
	{153, 153, 51, 255},
	{17, 85, 51, 255},
	{0, 120, 130, 255},
	{140, 86, 40, 255},
	{120, 120, 120, 255},
	{140, 60, 220, 255},
}

var coloredLocks = []string{
	"redis/setnx-px", "redis/pubsub", "zk/polling", "zk/herd", "zk/fair-repaired",
	"redis/getset", "redis/getset-classic", "redis/getset-repaired", "redis/redlock", "zk/fair",
}

// colorsOf gives each lock a colour that depends on its name, so that figures of different sweeps compare. A lock whose
// colour an earlier one has, as with other options, gets one that no lock of the figure has.
func colorsOf(locks []string) map[string]color.NRGBA {
	colors, free := map[string]color.NRGBA{}, slices.Clone(lockColors)
	var displaced []string
	for _, lock := range locks {
		name, _, _ := strings.Cut(lock, ", ")
		i := slices.Index(coloredLocks, name)
		if i < 0 {
			i = len(coloredLocks) + int(crc32.ChecksumIEEE([]byte(name))%uint32(len(lockColors)-len(coloredLocks)))
		}
		colors[lock] = lockColors[i]
		if at := slices.Index(free, lockColors[i]); at >= 0 {
			free = slices.Delete(free, at, at+1)
		} else {
			displaced = append(displaced, lock)
		}
	}
	for i := range min(len(displaced), len(free)) {
		colors[displaced[i]] = free[i]
	}
	return colors
}

// tint is a lock's colour for the i-th of n values of a quantity: the larger, the darker.
func tint(c color.NRGBA, i, n int) color.NRGBA {
	if n < 2 {
		return c
	}
	const lightest, darkest = 165, 40
	want, has := lightest-(lightest-darkest)*i/(n-1), brightness(c)
	if want > has {
		return pale(c, 255*(255-want)/(255-has))
	}
	dim := func(x uint8) uint8 { return uint8(int(x) * want / has) }
	return color.NRGBA{R: dim(c.R), G: dim(c.G), B: dim(c.B), A: 255}
}

// legible darkens a line's colour until small text can be read in it.
func legible(c color.Color) color.Color {
	const lightest = 100
	has := brightness(c)
	if has <= lightest {
		return c
	}
	full := color.NRGBAModel.Convert(c).(color.NRGBA)
	dim := func(x uint8) uint8 { return uint8(int(x) * lightest / has) }
	return color.NRGBA{R: dim(full.R), G: dim(full.G), B: dim(full.B), A: 255}
}

func brightness(c color.Color) int { return int(color.GrayModel.Convert(c).(color.Gray).Y) }
