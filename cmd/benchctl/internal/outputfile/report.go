package outputfile

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
)

// This file tells the files of a report from the other charts in its directory.

const (
	// ofReport precedes the name in a second entry for each file of a report. No file has such a name, so
	// releases that do not know these entries keep them.
	ofReport = "report/"
	// released takes the place of the checksum once a file is no longer a report's.
	released = "-"
)

var (
	pages      = []string{"index.html", "report.md"}
	partSuffix = regexp.MustCompile(`-part\d+(\.\w+)$`)
)

func (m manifest) newest(name string) string {
	sums := m[name]
	if len(sums) == 0 {
		return released
	}
	return sums[len(sums)-1]
}

// MarkReport records that a report has written the file at path.
func MarkReport(path string) error {
	sum, readable := checksumOfFile(path)
	if !readable {
		return nil
	}
	return record(filepath.Dir(path), ofReport+filepath.Base(path), sum)
}

// RemoveOutdated removes the unedited files that a report wrote to dir, apart from the current ones. It
// returns those that it kept because they were edited.
func RemoveOutdated(dir string, current []string) (edited []string, _ error) {
	for _, path := range listedFiles(dir) {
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
func listedFiles(dir string) (paths []string) {
	for _, parent := range []string{dir, filepath.Join(dir, "slides")} {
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

// AdoptReport marks the files of the report in dir, if a release up to 0.10.0 wrote it. Those did not record
// which command wrote a file.
func AdoptReport(dir string) error {
	m, _ := readManifest(dir)
	var links []byte
	listed := false
	for _, page := range pages {
		if m[page] == nil {
			continue
		}
		if m.newest(page) == m.newest(ofReport+page) {
			return nil
		}
		listed = true
		if isRegular(filepath.Join(dir, page)) {
			text, _ := os.ReadFile(filepath.Join(dir, page)) // an unreadable page links to nothing
			links = append(links, text...)
		}
	}
	if !listed {
		return nil
	}
	for _, path := range listedFiles(dir) {
		parent, name := filepath.Split(path)
		own, _ := readManifest(parent)
		first := partSuffix.ReplaceAllString(name, "$1") // it is not listed if the user named it
		if own[first] == nil || !looksLikeReport(dir, path, string(links)) {
			continue
		}
		err := record(parent, ofReport+name, own.newest(name))
		if err != nil {
			return err
		}
	}
	return nil
}

// looksLikeReport reports whether a chart has the appearance that a report gives it. `plot all` can give a chart
// that appearance too, so one that is named after its kind needs further evidence, such as a link in `pages`.
func looksLikeReport(dir, path, pages string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	p, err := chart.ReadProvenance(file)
	if err != nil {
		return isDeckOrTable(p)
	}
	asPage := p.Options["theme"] == "page" && filepath.Ext(path) == ".svg"
	if !asPage && p.Options["preset"] != "slide" || p.Options["dark"]+p.Options["size"] != "" {
		return false
	}
	name := filepath.Base(path)
	if !strings.HasPrefix(partSuffix.ReplaceAllString(name, "$1"), p.Kind+".") {
		return true
	}
	if filepath.Dir(path) != filepath.Clean(dir) {
		return strings.Contains(pages, "slides/"+name)
	}
	if asPage { // every report has these two, even if it does not show them
		return strings.Contains(pages, "("+name+")") || p.Kind == "throughput" || p.Kind == "latency"
	}
	// Only a sizing has slides outside their directory.
	return slices.Contains([]string{"target", "headroom", "failover"}, p.Kind) && strings.Contains(pages, name+")")
}
