package escape

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"unicode/utf8"
)

// maxFileName is the length in bytes of the longest name that common filesystems allow.
const maxFileName = 255

// Partition returns the name of a Hive partition directory, key=value. A value that is
// too long for a file name is shortened and ends in a hash, so it remains distinct.
func Partition(key, value string) string {
	value = UTF8(value) // readers decode the name into a text column
	name := key + "=" + hive(value)
	if len(name) <= maxFileName {
		return name
	}
	sum := sha256.Sum256([]byte(value))
	suffix := fmt.Sprintf("-%x", sum[:8])
	name = key + "="
	for _, r := range value {
		next := hive(string(r))
		if len(name)+len(next)+len(suffix) > maxFileName {
			break
		}
		name += next
	}
	return name + suffix
}

func hive(value string) string {
	if strings.EqualFold(value, "NULL") || value == "__HIVE_DEFAULT_PARTITION__" {
		// Readers look for these markers of a missing value before they decode the name.
		return fmt.Sprintf("%%%02X%s", value[0], value[1:])
	}
	return percent(value, func(r rune) bool {
		return r < utf8.RuneSelf && !alphanumeric(r) && !strings.ContainsRune("-_. ", r)
	})
}
