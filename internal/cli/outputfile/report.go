package outputfile

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
)

// This file tells the files of a report from the other charts in its directory.

const (
	// ofReport precedes the name in a second entry for each file of a report. No file has such a name, so
	// releases that do not know these entries keep them.
	ofReport = "report/"
	// ofAuthor likewise marks the files that were drawn from an author's Markdown.
	ofAuthor = "author/"
	// released takes the place of the checksum once a file is no longer a report's.
	released = "-"
)

func (m manifest) newest(name string) string {
	sums := m[name]
	if len(sums) == 0 {
		return released
	}
	return sums[len(sums)-1]
}

// MarkReport records that a report has written the file at path, and whether it was drawn from an author's Markdown.
func MarkReport(path string, authored bool) error {
	sum, readable := checksumOfFile(path)
	if !readable {
		return nil
	}
	dir, name := filepath.Split(path)
	err := record(dir, ofReport+name, sum)
	if err != nil {
		return err
	}
	if authored {
		return record(dir, ofAuthor+name, sum)
	}
	m, err := readManifest(dir)
	if err != nil || m.newest(ofAuthor+name) == released {
		return err
	}
	return record(dir, ofAuthor+name, released)
}

// HasAuthoredFiles reports whether some directories hold a file as it was drawn from an author's Markdown.
func HasAuthoredFiles(dirs ...string) bool {
	return slices.ContainsFunc(listedFiles(dirs), func(path string) bool {
		m, _ := readManifest(filepath.Dir(path)) // it has just listed the file
		sum, _ := checksumOfFile(path)
		return sum == m.newest(ofAuthor+filepath.Base(path))
	})
}

// RemoveOutdated removes the unedited files that a report wrote to some directories, apart from the current ones. It
// returns those that it kept because they were edited.
func RemoveOutdated(dirs, current []string) (edited []string, _ error) {
	for _, path := range listedFiles(dirs) {
		parent, name := filepath.Split(path)
		m, _ := readManifest(parent)
		marked := m.newest(ofReport + name)
		if marked == released || slices.Contains(current, path) {
			continue
		}
		sum, _ := checksumOfFile(path)
		if sum == marked {
			err := os.Remove(path)
			if err != nil {
				return edited, err
			}
		} else if stateOf(path) != unchanged { // otherwise `plot` has replaced it
			edited = append(edited, path)
		}
		err := record(parent, ofReport+name, released)
		if err != nil {
			return edited, err
		}
	}
	return edited, nil
}

// listedFiles returns the existing files that the manifests of a report's directories list.
func listedFiles(dirs []string) (paths []string) {
	for _, parent := range dirs {
		m, _ := readManifest(parent) // an unreadable manifest lists nothing
		for _, name := range slices.Sorted(maps.Keys(m)) {
			path := filepath.Join(parent, name)
			if name == filepath.Base(name) && isRegular(path) {
				paths = append(paths, path)
			}
		}
	}
	return paths
}
