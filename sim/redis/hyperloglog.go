package redis

import (
	"encoding/binary"
	"math"
	"math/bits"
	"slices"
	"strings"
)

// A HyperLogLog has the hash function, the registers and the estimator of Redis, so it counts alike. It is a string, as
// there, but in an encoding of its own: after the header, three bytes for each register that is not 0. The store's
// HyperLogLog is a type of its own, which could not be replicated.

const (
	sketchHeader = "HYLL\x02"
	indexBits    = 14
	maxRank      = 64 - indexBits + 1
)

// sketch has for each register the highest rank of the elements that were hashed to it.
type sketch [1 << indexBits]uint8

// merge adds the elements of a key, and reports whether it exists.
func (r *request) merge(into *sketch, key string) bool {
	if !r.exists(key, "string") {
		return false
	}
	const refusal = "WRONGTYPE Key is not a valid HyperLogLog string value."
	registers, ours := strings.CutPrefix(r.text(key), sketchHeader)
	r.supports(ours || !strings.HasPrefix(registers, "HYLL"), "a HyperLogLog from another server")
	if r.require(ours && len(registers)%3 == 0, refusal); r.refusal == "" {
		for register := range slices.Chunk([]byte(registers), 3) {
			i := int(binary.BigEndian.Uint16(register)) % len(into)
			into[i] = max(into[i], min(register[2], maxRank))
		}
	}
	return true
}

func (s *sketch) encode() string {
	encoded := []byte(sketchHeader)
	for i, rank := range s {
		if rank > 0 {
			encoded = append(binary.BigEndian.AppendUint16(encoded, uint16(i)), rank)
		}
	}
	return string(encoded)
}

// add reports whether an element has changed the sketch.
func (s *sketch) add(element string) bool {
	hash := murmur64A([]byte(element))
	i, rank := hash%uint64(len(s)), uint8(min(bits.TrailingZeros64(hash>>indexBits)+1, maxRank))
	grows := rank > s[i]
	s[i] = max(s[i], rank)
	return grows
}

// murmur64A is MurmurHash64A with the seed of Redis.
func murmur64A(data []byte) uint64 {
	const seed, multiplier, shift = 0xadc83b19, 0xc6a4a7935bd1e995, 47
	hash := seed ^ uint64(len(data))*multiplier
	for chunk := range slices.Chunk(data, 8) {
		var padded [8]byte
		copy(padded[:], chunk)
		word := binary.LittleEndian.Uint64(padded[:])
		if len(chunk) == 8 {
			word *= multiplier
			word = (word ^ word>>shift) * multiplier
		}
		hash = (hash ^ word) * multiplier
	}
	hash = (hash ^ hash>>shift) * multiplier
	return hash ^ hash>>shift
}

// estimate is Ertl's improved estimator. It omits the correction for saturated registers, which takes 2^50 elements.
func (s *sketch) estimate() int64 {
	const size = float64(len(s))
	empty, sum := 0.0, 0.0
	for _, rank := range s {
		if rank == 0 {
			empty++
		} else {
			sum += math.Ldexp(1, -int(rank))
		}
	}
	if empty == size {
		return 0
	}
	sigma := empty / size
	for x, weight := sigma*sigma, 1.0; x > 0; x, weight = x*x, 2*weight {
		sigma += x * weight
	}
	return int64(math.Round(size * size / (2 * math.Ln2 * (sum + size*sigma))))
}

func pfadd(r *request) {
	var s sketch
	grew := !r.merge(&s, r.args[1])
	for len(r.rest) > 0 {
		grew = s.add(r.word()) || grew
	}
	if !r.valid() {
		return
	}
	if r.writeFlag(grew); grew {
		r.update(r.args[1], s.encode(), "pfadd")
	}
}

// union merges the keys that are left of a request.
func (r *request) union() *sketch {
	var s sketch
	for len(r.rest) > 0 {
		r.merge(&s, r.word())
	}
	return &s
}

func pfcount(r *request) {
	if s := r.union(); r.valid() {
		r.writeInt(s.estimate())
	}
}

func pfmerge(r *request) {
	if s := r.union(); r.valid() {
		r.update(r.args[1], s.encode(), "pfadd")
		r.writeOK()
	}
}
