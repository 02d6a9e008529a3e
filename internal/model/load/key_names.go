package load

import "strconv"

// AppendKey appends the name of the key with the given number. It uses the thread's
// regular key space, not the key space for warm-up.
func (g *Generator) AppendKey(to []byte, number int64) []byte {
	return g.steady.appendName(to, number)
}

// keyDigits is the minimum number of digits in a key name.
const keyDigits = 8

// appendName appends the full name of the key with the given number.
func (k *keySpace) appendName(to []byte, number int64) []byte {
	to = k.appendPrefix(to, number)
	if len(k.padding) > 0 {
		to = append(to, k.padding...)
	}
	return appendDecimal(to, number, keyDigits)
}

// appendPrefix appends the parent prefix of the key with the given number. In a tree, the
// path elements are the number's digits in base fanOut, least significant first.
// Consecutive keys thus have different parents, and keys are spread evenly at every level.
func (k *keySpace) appendPrefix(to []byte, number int64) []byte {
	to = append(to, k.keyPrefix...)
	for range k.depth {
		to = appendDecimal(to, number%k.fanOut, k.digits)
		to = append(to, '/')
		number /= k.fanOut
	}
	return to
}

// appendDecimal appends a number, zero-padded to the width `digits`, which must not exceed
// keyDigits.
func appendDecimal(to []byte, number int64, digits int) []byte {
	begin := len(to)
	to = append(to, "00000000"[:digits]...)
	left := uint64(number)
	for i := len(to) - 1; left > 0 && i >= begin; i-- {
		to[i] = byte('0' + left%10)
		left /= 10
	}
	if left > 0 {
		return strconv.AppendInt(to[:begin], number, 10)
	}
	return to
}
