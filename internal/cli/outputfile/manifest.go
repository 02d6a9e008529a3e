package outputfile

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// Manifest is the name of the file that lists benchctl's own files in a directory.
const Manifest = ".benchctl-files"

const (
	// header cannot be reworded, because every release must accept the manifests of the others.
	header = "# benchctl replaces or removes these files only while they have a checksum listed here.\n"
	// maxVersions is the number of checksums of one file at which the manifest is compacted.
	maxVersions = 32
	// keptVersions allows for a write that failed, and so left the previous version in place.
	keptVersions = 2
)

// manifest holds the checksums that each file has had, oldest first.
type manifest map[string][]string

// readManifest returns nil if the directory has no manifest.
func readManifest(dir string) (manifest, error) {
	path := filepath.Join(dir, Manifest)
	if !exists(path) {
		return nil, nil
	}
	if !isRegular(path) {
		return nil, fmt.Errorf("%s is not a regular file", path)
	}
	text, err := os.ReadFile(path)
	if err != nil || len(text) == 0 {
		return nil, err
	}
	lines := strings.ReplaceAll(string(text), "\r\n", "\n") // Git may have changed the line endings
	entries, ok := strings.CutPrefix(lines, header)
	if !ok {
		return nil, fmt.Errorf("%s was not written by benchctl", path)
	}
	m := manifest{}
	for line := range strings.SplitSeq(entries, "\n") {
		sum, quoted, _ := strings.Cut(line, " ")
		name, err := strconv.Unquote(quoted)
		if err == nil {
			m[name] = append(m[name], sum)
		}
	}
	return m, nil
}

// Record lists a file as benchctl's own. Call it before writing the file: the previous checksum stays
// listed, so an interrupted command loses track of neither version. It appends, because several
// commands may write to one directory concurrently.
func Record(path, sum string) error {
	if filepath.Ext(path) == manPage { // packagers install everything in that directory
		return nil
	}
	return record(filepath.Dir(path), filepath.Base(path), sum)
}

func record(dir, name, sum string) error {
	m, err := readManifest(dir)
	if err != nil {
		return err
	}
	sums := m[name]
	text := entry(name, sum)
	mode := os.O_APPEND
	switch {
	case m == nil:
		text = header + text
	case len(sums) > 0 && sums[len(sums)-1] == sum:
		return nil
	case len(sums) >= maxVersions:
		text = m.compacted() + text
		mode |= os.O_TRUNC
	}
	file, err := os.OpenFile(filepath.Join(dir, Manifest), os.O_WRONLY|os.O_CREATE|mode, 0o666)
	if err != nil {
		return err
	}
	_, err = file.WriteString(text)
	return errors.Join(err, file.Close())
}

// compacted returns the text of a manifest with only the newest checksums.
func (m manifest) compacted() string {
	var text strings.Builder
	text.WriteString(header)
	for _, name := range slices.Sorted(maps.Keys(m)) {
		sums := m[name]
		for _, sum := range sums[max(0, len(sums)-keptVersions):] {
			text.WriteString(entry(name, sum))
		}
	}
	return text.String()
}

func entry(name, sum string) string { return sum + " " + strconv.Quote(name) + "\n" }
