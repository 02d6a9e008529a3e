package doozer

import (
	"bytes"
	"strings"
)

// A key is stored as the file with the same path. Doozer's names may contain only letters,
// digits, dots and hyphens, so the dot is an escape character: ".-" stands for an
// underscore and ".." for a dot.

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

var unescaper = strings.NewReplacer(".-", "_", "..", ".")

// keyOf is the inverse of pathOf.
func keyOf(path string) string { return unescaper.Replace(path) }

// dirOf returns the directory path for a prefix that ends in a slash.
func dirOf(prefix []byte) string {
	return string(pathOf(nil, bytes.TrimSuffix(prefix, []byte("/"))))
}

// The driver's own files. Their unescaped dots distinguish them from keys.
const (
	never   = "/.never"   // in the root directory; catchUp deletes it, and nothing creates it
	counter = "/.counter" // in the directory of sequential keys; written to obtain a new revision
)

func isKey(path string) bool {
	return !strings.HasSuffix(path, counter) && !strings.HasSuffix(path, never)
}
