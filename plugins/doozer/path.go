package doozer

import (
	"bytes"
	"fmt"
	"strings"
)

// A key is the file of the same path, but that names in Doozer have letters, digits,
// dots and hyphens alone: a dot begins what stands for another character, or for a dot.

// pathOf appends the path of a key.
func pathOf(path, key []byte) []byte {
	for _, c := range key {
		switch c {
		case '_':
			path = append(path, '.', '-')
		case '.':
			path = append(path, '.', '.')
		default:
			path = append(path, c)
		}
	}
	return path
}

var characters = strings.NewReplacer(".-", "_", "..", ".")

// keyOf is the key of a path that is one's.
func keyOf(path string) string { return characters.Replace(path) }

// folderOf is the path of a prefix that ends in a slash.
func folderOf(prefix []byte) string {
	return string(pathOf(nil, bytes.TrimSuffix(prefix, []byte("/"))))
}

// Files that are no keys, which their dots tell.
const (
	never   = "/.never"   // is only ever deleted, in the root directory of keys
	counter = "/.counter" // is written for its revision, in the folder of numbered keys
)

func isKey(path string) bool {
	return !strings.HasSuffix(path, counter) && !strings.HasSuffix(path, never)
}

// What a server takes. Servers send each other a change in one packet, and cut one that
// is longer than 3,000 bytes: then it is never agreed upon, nor is any after it.
const (
	packet       = 3000
	roomBeside   = 64  // numbers of the consensus, and the revision of the condition
	roomForPath  = 375 // of a key of 250 bytes, half of them dots
	largestValue = packet - roomBeside - roomForPath
)

// fits refuses what would stop the store.
func fits(path, value []byte) error {
	if most := packet - roomBeside - len(path); len(value) > most {
		return fmt.Errorf("doozer takes no more than %d bytes of this key, and they are %d", most, len(value))
	}
	return nil
}
