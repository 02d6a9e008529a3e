package testenv

import (
	"log"
	"os"
	"testing"
)

// RunWithArchive runs the tests in a temporary directory whose benchctl.db is a copy of a [Fixture].
// Examples can then open the archive as a user's program would.
func RunWithArchive(m *testing.M, fixture string) {
	content, err := os.ReadFile(Fixture(fixture))
	if err != nil {
		log.Panic(err)
	}
	dir, err := os.MkdirTemp("", "benchctl-example-*")
	if err != nil {
		log.Panic(err)
	}
	defer os.RemoveAll(dir)
	err = os.Chdir(dir)
	if err != nil {
		log.Panic(err)
	}
	err = os.WriteFile("benchctl.db", content, 0o600)
	if err != nil {
		log.Panic(err)
	}
	m.Run()
}
