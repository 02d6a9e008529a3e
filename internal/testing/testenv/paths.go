package testenv

import (
	"os"
	"path/filepath"
	"sync"
)

// The go command starts a test in its package's directory, but the test may leave it.
var startDir, errStartDir = os.Getwd()

var repository = sync.OnceValue(func() string {
	if errStartDir != nil {
		panic("find the repository: " + errStartDir.Error())
	}
	for dir := startDir; ; dir = filepath.Dir(dir) {
		_, err := os.Stat(filepath.Join(dir, "go.mod"))
		if err == nil {
			return dir
		}
		if dir == filepath.Dir(dir) {
			panic("find the repository: no go.mod in or above " + startDir)
		}
	}
})

// Path returns the absolute form of a path or a pattern that is relative to the repository's root.
// It panics outside the repository. Do not call it to initialize a package's variable, because many
// test binaries also run as helper processes in other directories.
func Path(name string) string { return filepath.Join(repository(), name) }

// Fixture is like [Path], for the test data of the benchctl command.
func Fixture(name string) string { return Path("internal/cli/testdata/" + name) }

// ArchiveFixture is like [Path], for the test data of package archive.
func ArchiveFixture(name string) string { return Path("internal/archive/testdata/" + name) }
