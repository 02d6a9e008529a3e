package docs_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const readme = "../README.md"

// otherPages are the Markdown files outside the manual whose links are checked.
var otherPages = []string{
	readme,
	"../CHANGELOG.md",
	"../CONTRIBUTING.md",
	"../core/README.md",
	"../core/protocol/README.md",
	"../core/sample/chunk.md",
	"../migrations/README.md",
	"../plugins/pymap/frames.md",
	"../plugins/raftembed/log.md",
	"../plugins/raftembed/protocol.md",
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// pages returns the paths of all pages in this directory and below it.
func pages(t *testing.T) []string {
	t.Helper()
	var found []string
	err := filepath.WalkDir(".", func(path string, _ fs.DirEntry, err error) error {
		if filepath.Ext(path) == ".md" {
			found = append(found, path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

// Words are counted as by `wc -w`.
func TestReadmeStaysShort(t *testing.T) {
	const readmeLimit = 1100
	words := len(strings.Fields(read(t, readme)))
	if words > readmeLimit {
		t.Errorf("the README has %d words, want at most %d", words, readmeLimit)
	}
}

var (
	fenced      = regexp.MustCompile("(?ms)^ *```.*?^ *```")
	link        = regexp.MustCompile(`\]\(([^):#\s]*)(?:#([^)\s]+))?\)`) // without a colon, so not a URL
	heading     = regexp.MustCompile(`(?m)^#+ (.+)$|<a id="([^"]+)">`)
	punctuation = regexp.MustCompile(`[^\pL\pN _-]`)
)

// links returns the path and anchor of each relative link on a page.
func links(t *testing.T, page string) [][2]string {
	t.Helper()
	var found [][2]string
	for _, m := range link.FindAllStringSubmatch(fenced.ReplaceAllString(read(t, page), ""), -1) {
		path := page
		if m[1] != "" {
			path = filepath.Join(filepath.Dir(page), m[1])
		}
		found = append(found, [2]string{path, m[2]})
	}
	return found
}

// anchors returns a page's anchors, derived from its headings as on GitHub.
func anchors(t *testing.T, page string) []string {
	t.Helper()
	var found []string
	for _, m := range heading.FindAllStringSubmatch(fenced.ReplaceAllString(read(t, page), ""), -1) {
		found = append(found, strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(m[1]+m[2]), ""), " ", "-"))
	}
	return found
}

func TestLinksResolve(t *testing.T) {
	known := map[string][]string{} // the anchors of each page
	for _, page := range slices.Concat(pages(t), otherPages) {
		for _, l := range links(t, page) {
			path, anchor := l[0], l[1]
			if _, err := os.Stat(path); err != nil {
				t.Errorf("%s: %v", page, err)
				continue
			}
			if anchor == "" {
				continue
			}
			if known[path] == nil {
				known[path] = anchors(t, path)
			}
			if !slices.Contains(known[path], anchor) {
				t.Errorf("%s: %s has no anchor %s", page, path, anchor)
			}
		}
	}
}

func TestIndexListsEveryPage(t *testing.T) {
	listed := slices.Concat(links(t, "README.md"), links(t, "stores/README.md"))
	for _, page := range pages(t) {
		if page != "README.md" && !slices.ContainsFunc(listed, func(l [2]string) bool { return l[0] == page }) {
			t.Errorf("no index links to %s", page)
		}
	}
}
