package revision

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/text/usererr"
)

// binaries is a Source of ready binaries.
type binaries struct {
	paths     []string
	revisions []Revision
}

// OpenBinaries returns a Source of ready binaries, which are listed from the good end to the bad end.
func OpenBinaries(paths []string) (Source, error) {
	if len(paths) < 2 {
		return nil, usererr.Usagef("a bisection needs at least two binaries, from the good one to the bad one")
	}
	b := &binaries{}
	for _, given := range paths {
		path, err := filepath.Abs(given)
		if err != nil {
			return nil, err
		}
		sum, err := hashBuild(path)
		if err != nil {
			return nil, usererr.Usagef("read binary: %w", err)
		}
		b.paths = append(b.paths, path)
		b.revisions = append(b.revisions, Revision{ID: sum, Subject: oneLine(given)})
	}
	for i, name := range shortNames(b.paths) {
		b.revisions[i].Short = name
	}
	return b, nil
}

// hashBuild returns the SHA-256 of an executable file, or of the jars in the directory of a Java server.
func hashBuild(path string) (string, error) {
	var jars []string
	for _, pattern := range []string{"*.jar", "lib/*.jar"} {
		found, _ := fs.Glob(os.DirFS(path), pattern) // the patterns are valid
		jars = append(jars, found...)
	}
	if len(jars) == 0 {
		return hashExecutable(path)
	}
	all := sha256.New()
	for _, jar := range jars {
		sum, err := hashFile(filepath.Join(path, jar))
		if err != nil && !os.IsNotExist(err) { // the JVM ignores a dangling link too
			return "", err
		}
		fmt.Fprintln(all, sum)
	}
	return hex.EncodeToString(all.Sum(nil)), nil
}

// shortNames returns a unique name for each path. It omits the leading and trailing elements
// that all paths share, so /opt/v1/etcd and /opt/v2/etcd become v1 and v2.
func shortNames(paths []string) []string {
	elements := make([][]string, len(paths))
	for i, path := range paths {
		elements[i] = strings.Split(path, string(filepath.Separator))
	}
	dropShared := func(position func(path []string) int) {
		for {
			shared := elements[0][position(elements[0])]
			if slices.ContainsFunc(elements, func(path []string) bool { return len(path) == 1 || path[position(path)] != shared }) {
				return
			}
			for i, path := range elements {
				elements[i] = slices.Delete(path, position(path), position(path)+1)
			}
		}
	}
	dropShared(func([]string) int { return 0 })
	dropShared(func(path []string) int { return len(path) - 1 })

	var names []string
	for _, path := range elements {
		base := oneLine(filepath.Join(path...))
		name := base
		for n := 2; name == "" || slices.Contains(names, name); n++ {
			name = fmt.Sprintf("%s-%d", base, n)
		}
		names = append(names, name)
	}
	return names
}

func (b *binaries) Revisions() []Revision { return b.revisions }
func (b *binaries) Notes() []string       { return nil }
func (b *binaries) Close() error          { return nil }

func (b *binaries) Binary(_ context.Context, i int) (Binary, error) {
	sum, err := hashBuild(b.paths[i])
	if err != nil {
		return Binary{}, fmt.Errorf("read binary: %w", err)
	}
	if sum != b.revisions[i].ID {
		return Binary{}, fmt.Errorf("%s changed during the bisection", b.paths[i])
	}
	return Binary{Path: b.paths[i], SHA256: sum, Cached: true}, nil
}
