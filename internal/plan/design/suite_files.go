package design

import (
	"embed"
	"fmt"
	"strconv"
	"strings"
)

// SuiteFiles holds the experiment files of the built-in suites. Each version of a suite has one file per
// form, named suites/NAME@VERSION.FORM.yaml. A released file never changes, but a later release may remove it.
//
//go:embed suites/*.yaml
var SuiteFiles embed.FS

// SuiteSuccessor returns the newest version of a suite if ref names a version that has been removed, and "" otherwise.
// Both have the form name@version.
func SuiteSuccessor(ref string) string {
	name, version := splitSuiteRef(ref)
	entries, _ := SuiteFiles.ReadDir("suites") // the directory is embedded
	newest := 0
	for _, entry := range entries {
		fileRef, _, _ := strings.Cut(entry.Name(), ".")
		fileName, fileVersion := splitSuiteRef(fileRef)
		if fileRef == ref {
			return ""
		}
		if fileName == name {
			newest = max(newest, fileVersion)
		}
	}
	if version < 1 || version >= newest {
		return ""
	}
	return fmt.Sprintf("%s@%d", name, newest)
}

func splitSuiteRef(ref string) (name string, version int) {
	name, number, _ := strings.Cut(ref, "@")
	version, _ = strconv.Atoi(number) // 0 is no version
	return name, version
}
