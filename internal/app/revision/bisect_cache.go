package revision

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/deploy/tempdir"
)

// Limits of the cache. The binaries that a running bisection uses are exempt.
const (
	maxAge   = 30 * 24 * time.Hour // since a binary was last used or a log was written
	maxBytes = 5 << 30             // of all binaries; the least recently used are removed first
)

// cache stores built binaries and build logs. Concurrent bisections share it.
//
//	lock                  held while an entry of binaries/ is read, added or removed
//	binaries/KEY/bin/NAME the binary, under its own name because some servers depend on that
//	binaries/KEY/sha256   its hash; locked while in use, and modified when last used
//	logs/KEY.log          the output of the latest build
//	trees/N               a work tree
//	benchctl-*            a build's files until they are complete
//
// Failed builds are not cached, because the cause may be temporary.
type cache struct {
	dir   string
	inUse map[string]*os.File // shared locks, by key
}

// openCache opens the cache in dir, or in the user's cache directory if dir is empty.
func openCache(dir string) (*cache, error) {
	if dir == "" {
		base, err := os.UserCacheDir()
		if err != nil {
			return nil, err
		}
		dir = filepath.Join(base, "benchctl")
	}
	dir, err := filepath.Abs(filepath.Join(dir, "bisect"))
	if err != nil {
		return nil, err
	}
	c := &cache{dir: dir, inUse: map[string]*os.File{}}
	for _, name := range []string{"binaries", "logs", "trees"} {
		if err := os.MkdirAll(c.path(name), 0o700); err != nil {
			return nil, err
		}
	}
	tempdir.Sweep(dir)
	sweepWorkTrees(c.path("trees"))
	return c, nil
}

// cacheKey identifies a build. The platform is part of it because machines may share a home directory.
func cacheKey(r Revision, build, binary string) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", []string{r.ID, build, binary, runtime.GOOS, runtime.GOARCH}))
	return r.ID[:12] + "-" + hex.EncodeToString(sum[:12])
}

func (c *cache) path(elements ...string) string {
	return filepath.Join(c.dir, filepath.Join(elements...))
}

func (c *cache) lock() (*os.File, error) {
	return lockFile(c.path("lock"), os.O_CREATE|os.O_RDWR, unix.LOCK_EX)
}

// get returns a cached binary. It returns false if the entry is missing or corrupt.
func (c *cache) get(key, name string) (Binary, bool, error) {
	lock, err := c.lock()
	if err != nil {
		return Binary{}, false, err
	}
	defer lock.Close()
	return c.use(key, name)
}

// use verifies an entry and protects it from removal. The caller holds the cache's lock.
func (c *cache) use(key, name string) (Binary, bool, error) {
	path, sumPath := c.path("binaries", key, "bin", name), c.path("binaries", key, "sha256")
	want, readErr := os.ReadFile(sumPath)
	sum, hashErr := hashExecutable(path)
	if intact := readErr == nil && hashErr == nil && sum == string(want); !intact {
		return Binary{}, false, nil
	}
	shared, err := lockFile(sumPath, os.O_RDONLY, unix.LOCK_SH)
	if err != nil {
		return Binary{}, false, err
	}
	if previous := c.inUse[key]; previous != nil {
		previous.Close()
	}
	c.inUse[key] = shared
	return Binary{Path: path, SHA256: sum}, true, os.Chtimes(sumPath, time.Time{}, time.Now())
}

// put copies a binary into the cache, by way of the directory `staging`. If another bisection has
// added the entry in the meantime, put returns that binary, which may be running.
func (c *cache) put(key, binary, staging string) (Binary, error) {
	name, entry := filepath.Base(binary), filepath.Join(staging, key)
	sum, err := copyExecutable(filepath.Join(entry, "bin", name), binary)
	if err != nil {
		return Binary{}, err
	}
	if err := os.WriteFile(filepath.Join(entry, "sha256"), []byte(sum), 0o600); err != nil {
		return Binary{}, err
	}
	lock, err := c.lock()
	if err != nil {
		return Binary{}, err
	}
	defer lock.Close()
	if b, ok, err := c.use(key, name); ok || err != nil {
		return b, err
	}
	if err := os.RemoveAll(c.path("binaries", key)); err != nil {
		return Binary{}, err
	}
	if err := os.Rename(entry, c.path("binaries", key)); err != nil {
		return Binary{}, err
	}
	b, ok, err := c.use(key, name)
	if err == nil && !ok {
		err = fmt.Errorf("the copy in %s is corrupt", c.path("binaries", key))
	}
	c.prune(time.Now(), maxBytes)
	return b, err
}

// copyExecutable copies a file and returns its SHA-256.
func copyExecutable(to, from string) (string, error) {
	if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
		return "", err
	}
	source, err := os.Open(from)
	if err != nil {
		return "", err
	}
	defer source.Close()
	target, err := os.OpenFile(to, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o755)
	if err != nil {
		return "", err
	}
	sum := sha256.New()
	_, err = io.Copy(io.MultiWriter(target, sum), source)
	// Syncing now keeps the write-back out of the next measurement.
	return hex.EncodeToString(sum.Sum(nil)), errors.Join(err, target.Sync(), target.Close())
}

// prune enforces the cache's limits. The caller holds the cache's lock. Failures are left for the next time.
func (c *cache) prune(now time.Time, limit int64) {
	logs, _ := os.ReadDir(c.path("logs"))
	for _, log := range logs {
		if info, err := log.Info(); err == nil && now.Sub(info.ModTime()) > maxAge {
			_ = os.Remove(c.path("logs", log.Name()))
		}
	}
	var total int64
	for _, e := range c.entries() {
		total += e.size
		if total <= limit && now.Sub(e.used) <= maxAge {
			continue
		}
		lock, err := lockFile(filepath.Join(e.dir, "sha256"), os.O_RDWR, unix.LOCK_EX|unix.LOCK_NB)
		if errors.Is(err, unix.EWOULDBLOCK) {
			continue
		} else if err == nil {
			lock.Close()
		}
		_ = os.RemoveAll(e.dir)
		total -= e.size
	}
}

type cacheEntry struct {
	dir  string
	used time.Time // zero if the entry is incomplete
	size int64
}

// entries returns the cached binaries, most recently used first.
func (c *cache) entries() []cacheEntry {
	var entries []cacheEntry
	keys, _ := os.ReadDir(c.path("binaries"))
	for _, key := range keys {
		e := cacheEntry{dir: c.path("binaries", key.Name())}
		if info, err := os.Stat(filepath.Join(e.dir, "sha256")); err == nil {
			e.used = info.ModTime()
		}
		files, _ := os.ReadDir(filepath.Join(e.dir, "bin"))
		for _, file := range files {
			if info, err := file.Info(); err == nil {
				e.size += info.Size()
			}
		}
		entries = append(entries, e)
	}
	slices.SortFunc(entries, func(a, b cacheEntry) int { return b.used.Compare(a.used) })
	return entries
}

func (c *cache) close() {
	for _, lock := range c.inUse {
		lock.Close()
	}
	clear(c.inUse)
}

// lockFile opens a file and locks it until it is closed.
func lockFile(path string, flag, how int) (*os.File, error) {
	f, err := os.OpenFile(path, flag, 0o600)
	if err != nil {
		return nil, err
	}
	for {
		err := unix.Flock(int(f.Fd()), how)
		if err == nil {
			return f, nil
		}
		if !errors.Is(err, unix.EINTR) {
			f.Close()
			return nil, fmt.Errorf("lock %s: %w", path, err)
		}
	}
}
