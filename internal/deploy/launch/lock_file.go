package launch

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"regexp"
	"slices"

	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/limits"
)

// LockFile is the name of the file in which a project pins the checksums of its plugins.
const LockFile = "benchctl-plugins.lock"

// Lock maps store names to the hexadecimal SHA-256 of their plugins. The file uses the
// format of sha256sum, so `sha256sum -c` can check it in the plugin directory.
type Lock map[string]string

// ErrNoLock is returned if the lock file does not exist.
var ErrNoLock = errors.New("there is no " + LockFile)

var lockLine = regexp.MustCompile(`^([0-9a-f]{64}) [ *]` + protocol.BinaryPrefix + `(\S+)$`)

// ReadLock reads the lock file at path.
func ReadLock(path string) (Lock, error) {
	file, err := os.Open(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil, ErrNoLock
	}
	if err != nil {
		return nil, err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, limits.LockFileSize.Max+1))
	if err != nil {
		return nil, err
	}
	if len(text) > limits.LockFileSize.Int() {
		return nil, fmt.Errorf("%s: %w", path, limits.LockFileSize.Exceeded())
	}
	if text, err = input.Decode(text); err != nil {
		return nil, fmt.Errorf("%s, %w", path, err)
	}
	lock := Lock{}
	for i, line := range bytes.Split(text, []byte("\n")) {
		line = bytes.TrimSpace(line)
		if len(line) == 0 || line[0] == '#' {
			continue
		}
		match := lockLine.FindSubmatch(line)
		if match == nil {
			return nil, fmt.Errorf("%s, line %d: want a SHA-256 and a plugin name: regenerate the file with `benchctl plugin lock`", path, i+1)
		}
		lock[string(match[2])] = string(match[1])
	}
	return lock, nil
}

// Bytes returns the contents of the lock file.
func (l Lock) Bytes() []byte {
	text := []byte("# plugins that `benchctl run --locked` lets run; made by `benchctl plugin lock`\n")
	for _, store := range slices.Sorted(maps.Keys(l)) {
		text = fmt.Appendf(text, "%s  %s%s\n", l[store], protocol.BinaryPrefix, store)
	}
	return text
}

// Check returns an error unless the lock pins the store's plugin to the given hash.
func (l Lock) Check(store, sha256 string) error {
	switch locked, known := l[store]; {
	case !known:
		return client.Failf(nil, "plugin %s is not in %s: if you trust it, add it with `benchctl plugin lock`", store, LockFile)
	case locked != sha256:
		return client.Failf(nil, "plugin %s (sha256 %.12s…) does not match %s (%.12s…): "+
			"restore the locked binary, or lock this one with `benchctl plugin lock`", store, sha256, LockFile, locked)
	}
	return nil
}

// Sum returns the SHA-256 of a file, in hexadecimal.
func Sum(path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", client.Failf(err, "read plugin %s: %v", path, err)
	}
	defer file.Close()
	hash := sha256.New()
	if _, err := io.Copy(hash, file); err != nil {
		return "", client.Failf(err, "read plugin %s: %v", path, err)
	}
	return hex.EncodeToString(hash.Sum(nil)), nil
}
