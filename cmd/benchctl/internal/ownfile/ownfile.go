// Package ownfile decides which output files benchctl may replace, move or remove.
//
// A file is benchctl's own if benchctl chose its name, wrote it, and nobody has changed it since. A
// manifest in each directory records the checksums of such files. Everything else, including every
// symbolic link and directory, belongs to the user and is never touched.
package ownfile

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Owns reports whether the file at path is benchctl's own. A file that cannot be read is not.
func Owns(path string) bool {
	sum, ok := checksumOfFile(path)
	if !ok {
		return false
	}
	m, _ := readManifest(filepath.Dir(path)) // an unreadable manifest lists nothing
	if sums, listed := m[filepath.Base(path)]; listed {
		// A job may empty a report, so that it cannot post a stale one. Replacing that loses nothing.
		empty := sha256.Sum256(nil)
		return slices.Contains(sums, sum) || sum == hex.EncodeToString(empty[:])
	}
	return recognizes(path)
}

// Destination returns where to write content with the given checksum. That is path, unless a user's
// file is there: stores.png then becomes stores.benchctl.png.
func Destination(path, sum string) string {
	for n := 0; ; n++ {
		candidate := alternative(path, n)
		if !exists(candidate) || Owns(candidate) {
			return candidate
		}
		if present, _ := checksumOfFile(candidate); present == sum {
			return candidate
		}
	}
}

// Remove removes benchctl's own file at path, and those that it wrote instead of that path.
func Remove(path string) error {
	for n := 0; n == 0 || exists(alternative(path, n)); n++ {
		candidate := alternative(path, n)
		if !Owns(candidate) {
			continue
		}
		err := os.Remove(candidate)
		if err != nil {
			return err
		}
	}
	return nil
}

// Checksum returns the checksum of the content that write produces.
func Checksum(write func(io.Writer) error) (string, error) {
	hash := sha256.New()
	err := write(hash)
	return hex.EncodeToString(hash.Sum(nil)), err
}

// checksumOfFile returns false unless path is a readable regular file.
func checksumOfFile(path string) (string, bool) {
	if !isRegular(path) {
		return "", false
	}
	file, err := os.Open(path)
	if err != nil {
		return "", false
	}
	defer file.Close()
	sum, err := Checksum(func(w io.Writer) error {
		_, err := io.Copy(w, file)
		return err
	})
	return sum, err == nil
}

// alternative returns the nth name to try for a file. The name 0 is path itself.
func alternative(path string, n int) string {
	extension := filepath.Ext(path)
	stem := strings.TrimSuffix(path, extension)
	switch n {
	case 0:
		return path
	case 1:
		return stem + ".benchctl" + extension
	}
	return fmt.Sprintf("%s.benchctl-%d%s", stem, n, extension)
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

func isRegular(path string) bool {
	info, err := os.Lstat(path)
	return err == nil && info.Mode().IsRegular()
}
