package redis

import (
	"math/big"
	"strings"
)

// Redis adds floats as long doubles, which on amd64 have a mantissa of 64 bits.
const (
	mantissaBits = 64
	maxExponent  = 16384
)

const errNotFloat = "ERR value is not a valid float"

func (r *request) longDouble(text, refusal string) *big.Float {
	text = strings.Replace(strings.ToLower(text), "infinity", "inf", 1)
	f, _, err := big.ParseFloat(text, 10, mantissaBits, big.ToNearestEven)
	if r.require(err == nil && inRange(f) && !strings.Contains(text, "p"), refusal); r.refusal != "" {
		return new(big.Float)
	}
	return f
}

func inRange(f *big.Float) bool {
	exponent := f.MantExp(nil)
	return -maxExponent-mantissaBits < exponent && exponent <= maxExponent
}

// sum adds two numbers, and writes the result with at most 17 decimals.
func (r *request) sum(a, b *big.Float) string {
	const refusal = "ERR increment would produce NaN or Infinity"
	if r.require(!a.IsInf() && !b.IsInf(), refusal); r.refusal != "" {
		return ""
	}
	r.require(inRange(a.Add(a, b)), refusal)
	text := strings.TrimSuffix(strings.TrimRight(a.Text('f', 17), "0"), ".")
	return either(text == "-0", "0", text)
}

func incrbyfloat(r *request) {
	key, old := r.word(), "0"
	if r.exists(key, "string") {
		old = r.text(key)
	}
	if sum := r.sum(r.longDouble(old, errNotFloat), r.longDouble(r.word(), errNotFloat)); r.valid() {
		r.update(key, sum, "incrbyfloat")
		r.writeBulk(sum)
	}
}

func hincrbyfloat(r *request) {
	key, field, by, old := r.word(), r.word(), r.longDouble(r.word(), errNotFloat), "0"
	r.require(!by.IsInf(), "ERR value is NaN or Infinity")
	if r.exists(key, "hash") && r.silently("HEXISTS", key, field)[1] == '1' {
		old = r.database().HGet(key, field)
	}
	if sum := r.sum(r.longDouble(old, "ERR hash value is not a float"), by); r.valid() {
		putFieldKeeping(r.database(), key, field, sum)
		r.effect = changed
		r.writeBulk(sum)
	}
}
