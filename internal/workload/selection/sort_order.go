package selection

import (
	"cmp"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/dimension"
)

// natural compares strings in natural order: runs of digits compare as numbers, so node-2
// sorts before node-10.
func natural(a, b string) int {
	x, y := a, b
	for x != "" && y != "" {
		n, m := digits(x), digits(y)
		if n == 0 || m == 0 {
			if x[0] != y[0] {
				return cmp.Compare(x[0], y[0])
			}
			x, y = x[1:], y[1:]
			continue
		}
		one, other := strings.TrimLeft(x[:n], "0"), strings.TrimLeft(y[:m], "0")
		if order := cmp.Or(cmp.Compare(len(one), len(other)), cmp.Compare(one, other)); order != 0 {
			return order
		}
		x, y = x[n:], y[m:]
	}
	return cmp.Or(cmp.Compare(len(x), len(y)), cmp.Compare(a, b)) // 01 and 1 differ
}

// digits returns the number of leading digits.
func digits(text string) int { return len(text) - len(strings.TrimLeft(text, "0123456789")) }

// sizeOf returns the bytes of a size such as 512, 64kb, 1.5G or 2MiB, or -1 for any other text.
func sizeOf(text string) float64 {
	unit := strings.TrimLeft(text, "0123456789.")
	number, err := strconv.ParseFloat(text[:len(text)-len(unit)], 64)
	if err != nil {
		return -1
	}
	unit = strings.TrimSuffix(strings.ToLower(strings.TrimSpace(unit)), "b")
	if unit == "" {
		return number
	}
	base := 1000.0
	if prefix, binary := strings.CutSuffix(unit, "i"); binary {
		unit = prefix
		base = 1024
	}
	power := strings.Index("kmgt", unit)
	if len(unit) != 1 || power < 0 {
		return -1
	}
	return number * math.Pow(base, float64(power+1))
}

// Order compares values of keys as GroupBy orders them.
func Order(keys, a, b []string) int {
	for i, key := range keys {
		if order := compare(key, a[i], b[i]); order != 0 {
			return order
		}
	}
	return 0
}

func compare(key, a, b string) int {
	if a == b {
		return 0
	}
	if d := dimension.Find(key); d != nil && d.Compare(a, b) != 0 {
		return d.Compare(a, b)
	}
	if key == "op" {
		x, errX := sample.ParseOp(a)
		y, errY := sample.ParseOp(b)
		if errX == nil && errY == nil {
			return cmp.Compare(x, y)
		}
	}
	if isWord(a) || isWord(b) { // a failed parse allocates its error
		return natural(a, b)
	}
	x, errX := strconv.ParseFloat(a, 64)
	y, errY := strconv.ParseFloat(b, 64)
	if errX == nil && errY == nil {
		return cmp.Compare(x, y)
	}
	d, errD := time.ParseDuration(a)
	e, errE := time.ParseDuration(b)
	if errD == nil && errE == nil {
		return cmp.Compare(d, e)
	}
	if x, y := sizeOf(a), sizeOf(b); x >= 0 && y >= 0 && x != y {
		return cmp.Compare(x, y)
	}
	return natural(a, b)
}

// isWord reports whether text starts with a letter that no number, duration or size starts with.
// The letters i and n can start "inf" and "nan".
func isWord(text string) bool {
	if text == "" {
		return false
	}
	c := text[0] | 0x20 // lower case
	return c >= 'a' && c <= 'z' && c != 'i' && c != 'n'
}
