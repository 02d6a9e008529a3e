package revision

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/values/errkind"
)

// binaries is a Source of ready binaries.
type binaries struct {
	paths     []string
	revisions []Revision
}

// OpenBinaries returns a Source of ready binaries, which are listed from the good end to the bad end.
func OpenBinaries(paths []string) (Source, error) {
	if len(paths) < 2 {
		return nil, errkind.Usagef("a bisection needs at least two binaries, from the good one to the bad one")
	}
	b := &binaries{}
	for _, given := range paths {
		path, err := filepath.Abs(given)
		if err != nil {
			return nil, err
		}
		sum, err := hashExecutable(path)
		if err != nil {
			return nil, errkind.Usagef("read binary: %w", err)
		}
		b.paths = append(b.paths, path)
		b.revisions = append(b.revisions, Revision{ID: sum, Subject: oneLine(given)})
	}
	for i, name := range shortNames(b.paths) {
		b.revisions[i].Short = name
	}
	return b, nil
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
	sum, err := hashExecutable(b.paths[i])
	if err != nil {
		return Binary{}, fmt.Errorf("read binary: %w", err)
	}
	if sum != b.revisions[i].ID {
		return Binary{}, fmt.Errorf("%s changed during the bisection", b.paths[i])
	}
	return Binary{Path: b.paths[i], SHA256: sum, Cached: true}, nil
}
