package redis

import (
	"math/big"
	"math/bits"
	"slices"
	"strings"
)

// This file has the commands on the bits of a string. The store lacks BITFIELD and ranges of bits, and counts every
// SETBIT as a change.

const errBitOffset = "ERR bit offset is not an integer or out of range"

// bitmap is a string whose bit 0 is the highest bit of its first byte. The bits beyond its end are 0.
type bitmap []byte

// get reads an unsigned number.
func (b bitmap) get(offset, width int64) (n uint64) {
	for i := offset; i < offset+width; i++ {
		if n <<= 1; i/8 < int64(len(b)) {
			n |= uint64(b[i/8] >> (7 - i%8) & 1)
		}
	}
	return n
}

// with writes the lowest bits of a number, and extends the string if necessary.
func (b bitmap) with(offset, width int64, n uint64) bitmap {
	b = append(b, make([]byte, max((offset+width+7)/8-int64(len(b)), 0))...)
	for i := offset + width - 1; i >= offset; i, n = i-1, n>>1 {
		b[i/8] = b[i/8]&^(0x80>>(i%8)) | byte(n&1)<<(7-i%8)
	}
	return b
}

// bitOffset reads a position that is given in units of so many bits.
func (r *request) bitOffset(text string, unit int64) int64 {
	n, ok := parseInteger(text)
	r.require(ok && n >= 0 && n < 1<<32 && n*unit < 1<<32, errBitOffset)
	return n * unit
}

// requireRoom bounds the string that a write at an offset allocates.
func (r *request) requireRoom(offset int64) { r.supports(offset/8 < maxBulk, "strings above 64 MiB") }

func getbit(r *request) {
	offset := r.bitOffset(r.word(), 1)
	if value := r.text(r.args[1]); r.valid() {
		r.writeInt(int64(bitmap(value).get(offset, 1)))
	}
}

func setbit(r *request) {
	offset, bit := r.bitOffset(r.word(), 1), r.word()
	r.require(bit == "0" || bit == "1", "ERR bit is not an integer or out of range")
	value := r.text(r.args[1])
	if r.requireRoom(offset); r.valid() {
		b := bitmap(value)
		r.writeInt(int64(b.get(offset, 1)))
		if b = b.with(offset, 1, uint64(bit[0]-'0')); string(b) != value {
			r.update(r.args[1], string(b), "setbit")
		}
	}
}

// bitRange is the range of BITCOUNT or BITPOS. Negative positions count from the end.
type bitRange struct {
	first, last, unit int64
	hasEnd            bool
}

func (r *request) bitRange() bitRange {
	span := bitRange{last: -1, unit: 8}
	if len(r.rest) > 0 {
		span.first = r.integer()
	}
	if span.hasEnd = len(r.rest) > 0; span.hasEnd {
		span.last = r.integer()
	}
	if !r.accept("BYTE") && r.accept("BIT") {
		span.unit = 1
	}
	return span
}

// in returns the first bit of the range in a string, and the one after its last.
func (span bitRange) in(value string) (from, to int64) {
	size := int64(len(value)) * 8 / span.unit
	position := func(n int64) int64 { return min(max(either(n < 0, n+size, n), 0), size) }
	return position(span.first) * span.unit, min(position(span.last)+1, size) * span.unit
}

// rangedValue reads the range and the value. Before 7.4 a missing key hides an error in the range.
func (r *request) rangedValue() (span bitRange, value string, exists bool) {
	if !r.version().since(704, 800) && !r.exists(r.args[1], "string") {
		r.rest = nil
	}
	return r.bitRange(), r.text(r.args[1]), r.exists(r.args[1], "string")
}

func bitcount(r *request) {
	span, value, exists := r.rangedValue()
	r.require(len(r.args) != 3 || r.version().since(never, 800) || !exists && !r.version().since(704, 800), errSyntax)
	if !r.valid() {
		return
	}
	from, to := span.in(value)
	if span.first < 0 && span.last < span.first {
		to = 0 // empty, even if both ends are clamped to 0
	}
	count, b := 0, bitmap(value)
	for i := from; i < to; i += 64 {
		count += bits.OnesCount64(b.get(i, min(to-i, 64)))
	}
	r.writeInt(int64(count))
}

func bitpos(r *request) {
	bit := r.integer()
	r.require(bit == 0 || bit == 1, "ERR The bit argument must be 1 or 0.")
	span, value, exists := r.rangedValue()
	if !r.valid() {
		return
	}
	from, to := span.in(value)
	i, b := from, bitmap(value)
	for i < to && int64(b.get(i, 1)) != bit {
		i++
	}
	// Without an end of the range, the first bit after the string counts as a 0.
	r.writeInt(either(i < to || bit == 0 && (!exists || !span.hasEnd && from < to), i, -1))
}

// bitOperators compute a byte of BITOP from those of the first source and of the others.
var bitOperators = map[string]func(first byte, others []byte) byte{
	"NOT": func(first byte, _ []byte) byte { return ^first },
	"AND": func(first byte, others []byte) byte {
		return fold(first, others, func(a, b byte) byte { return a & b })
	},
	"XOR": func(first byte, others []byte) byte {
		return fold(first, others, func(a, b byte) byte { return a ^ b })
	},
	"OR":    func(first byte, others []byte) byte { return first | inAny(others) },
	"DIFF":  func(first byte, others []byte) byte { return first &^ inAny(others) },
	"DIFF1": func(first byte, others []byte) byte { return inAny(others) &^ first },
	"ANDOR": func(first byte, others []byte) byte { return first & inAny(others) },
	"ONE": func(seen byte, others []byte) byte {
		var again byte
		for _, b := range others {
			seen, again = seen|b, again|seen&b
		}
		return seen &^ again
	},
}

func fold(result byte, all []byte, f func(a, b byte) byte) byte {
	for _, b := range all {
		result = f(result, b)
	}
	return result
}

func inAny(all []byte) byte { return fold(0, all, func(a, b byte) byte { return a | b }) }

func bitop(r *request) {
	name, destination, keys := strings.ToUpper(r.args[1]), r.args[2], r.args[3:]
	compares := slices.Contains([]string{"DIFF", "DIFF1", "ANDOR"}, name)
	r.require(bitOperators[name] != nil && (!compares && name != "ONE" || r.version().has(802, never)), errSyntax)
	r.require(name != "NOT" || len(keys) == 1, "ERR BITOP NOT must be called with a single source key.")
	r.require(!compares || len(keys) > 1, "ERR BITOP "+name+" must be called with at least two source keys.")
	sources, size := make([]string, len(keys)), 0
	for i, key := range keys {
		sources[i] = r.text(key)
		size = max(size, len(sources[i]))
	}
	if r.rest = nil; !r.valid() {
		return
	}
	result, column := make([]byte, size), make([]byte, len(sources))
	for i := range result {
		for j, source := range sources {
			if column[j] = 0; i < len(source) {
				column[j] = source[i]
			}
		}
		result[i] = bitOperators[name](column[0], column[1:])
	}
	if r.writeInt(int64(size)); size == 0 {
		r.discard(destination)
		return
	}
	put(r.database(), destination, string(result))
	r.modified(destination, "set")
}

// bitField is a GET, SET or INCRBY of BITFIELD.
type bitField struct {
	verb, overflow         string
	signed                 bool
	width, offset, operand int64
}

func (r *request) bitFields() (fields []bitField) {
	for overflow := "WRAP"; len(r.rest) > 0; {
		if r.accept("OVERFLOW") {
			overflow = strings.ToUpper(r.word())
			r.require(overflow == "WRAP" || overflow == "SAT" || overflow == "FAIL", "ERR Invalid OVERFLOW type specified")
			continue
		}
		f := bitField{verb: strings.ToUpper(r.word()), overflow: overflow}
		r.require(f.verb == "GET" || f.verb == "SET" || f.verb == "INCRBY", errSyntax)
		kind := r.word()
		f.signed = strings.HasPrefix(kind, "i")
		f.width, _ = parseInteger(kind[min(1, len(kind)):])
		r.require(f.width > 0 && (f.signed && f.width <= 64 || kind[0] == 'u' && f.width < 64),
			"ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.")
		offset, inFields := strings.CutPrefix(r.word(), "#")
		if f.offset = r.bitOffset(offset, either(inFields, f.width, 1)); f.verb != "GET" {
			f.operand = r.integer()
			r.require(strings.EqualFold(r.args[0], "BITFIELD"), "ERR BITFIELD_RO only supports the GET subcommand")
			r.requireRoom(f.offset)
		}
		fields = append(fields, f)
	}
	return fields
}

func (f bitField) read(b bitmap) int64 {
	n := int64(b.get(f.offset, f.width))
	return either(f.signed, n<<(64-f.width)>>(64-f.width), n)
}

// result is what a write makes of the old value, before it is cut to the field's width. It fails if that does not fit
// and may not overflow.
func (f bitField) result(old int64) (n int64, ok bool) {
	highest := int64(uint64(1)<<either(f.signed, f.width-1, f.width) - 1)
	lowest, exact := either(f.signed, -highest-1, 0), big.NewInt(f.operand)
	if n = f.operand; f.verb == "INCRBY" {
		n += old
		exact.Add(exact, big.NewInt(old))
	} else if !f.signed {
		exact.SetUint64(uint64(n))
	}
	above, below := exact.Cmp(big.NewInt(highest)) > 0, exact.Cmp(big.NewInt(lowest)) < 0
	if !above && !below || f.overflow == "WRAP" {
		return n, true
	}
	return either(above, highest, lowest), f.overflow == "SAT"
}

func bitfield(r *request) {
	fields, value := r.bitFields(), r.text(r.args[1])
	if !r.valid() {
		return
	}
	b, wrote, differs := bitmap(value), false, false
	r.writeLen('*', len(fields))
	for _, f := range fields {
		old := f.read(b)
		if f.verb == "GET" {
			r.writeInt(old)
			continue
		}
		n, ok := f.result(old)
		b = b.with(f.offset, f.width, uint64(either(ok, n, old))) // a failed write extends the string too
		wrote, differs = wrote || ok, differs || f.read(b) != old
		r.writeValue(either[any](ok, either(f.verb == "SET", old, f.read(b)), nil))
	}
	if differs || len(b) > len(value) {
		r.update(r.args[1], string(b), either(wrote, "setbit", ""))
	}
}
