package docs_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
)

// pagePath matches the path of a page from the repository's root, but not a part of a URL.
var pagePath = regexp.MustCompile(`[^/]\bdocs/([a-z/-]+\.md)`)

// Messages, help texts, comments, workloads and generated plugins name pages by their paths.
func TestPagesThatTheSourceNamesExist(t *testing.T) {
	extensions := []string{".go", ".json", ".proto", ".py", ".tmpl", ".yaml"}
	named := 0
	check := func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.Name() == "testdata" {
			return fs.SkipDir
		}
		if !slices.Contains(extensions, filepath.Ext(path)) {
			return nil
		}
		for _, match := range pagePath.FindAllStringSubmatch(read(t, path), -1) {
			named++
			if _, err := os.Stat(match[1]); err != nil {
				t.Errorf("%s names a missing page: %v", path, err)
			}
		}
		return nil
	}
	for _, dir := range []string{"../cmd", "../core", "../internal", "../plugins", "../workloads"} {
		err := filepath.WalkDir(dir, check)
		if err != nil {
			t.Fatal(err)
		}
	}
	if named == 0 {
		t.Error("no path was found")
	}
}
