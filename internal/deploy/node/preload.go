package node

import (
	"bytes"
	"context"
	"debug/elf"
	"fmt"
	"regexp"
	"slices"
)

const largestLibrary = 64 << 20

var (
	mappedLibrary = regexp.MustCompile(`(?m) r-xp [^/\n]*(/.*\.so[^/ \n]*)$`)
	cLibrary      = regexp.MustCompile(`/(libc|libpthread|ld-musl)(-[^/]*)?\.so[.0-9]*$`)
)

// FsyncOverride returns a loaded library that replaces the C library's fsync or fdatasync, or "". It inspects the first
// node's processes, because a wrapper may preload such a library.
// It downloads remote libraries only if `preloads` is set.
func (c *Cluster) FsyncOverride(ctx context.Context, preloads bool) (string, error) {
	m := c.nodes[0]
	if !preloads && !m.host.About().Here {
		return "", nil
	}
	processes, _ := m.state()
	for _, p := range processes {
		mappings, err := m.host.ReadFile(ctx, fmt.Sprintf("/proc/%d/maps", p.ID()), 0, largestLibrary)
		if err != nil {
			return "", err
		}
		for _, match := range mappedLibrary.FindAllStringSubmatch(string(mappings), -1) {
			content, err := m.host.ReadFile(ctx, match[1], 0, largestLibrary)
			if err != nil || !cLibrary.MatchString(match[1]) && definesFsync(content) {
				return match[1], err
			}
		}
	}
	return "", nil
}

func definesFsync(library []byte) bool {
	file, err := elf.NewFile(bytes.NewReader(library))
	if err != nil {
		return false
	}
	symbols, _ := file.DynamicSymbols() // without them, it replaces nothing
	return slices.ContainsFunc(symbols, func(s elf.Symbol) bool {
		return (s.Name == "fsync" || s.Name == "fdatasync") && s.Section != elf.SHN_UNDEF
	})
}
