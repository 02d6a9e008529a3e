//go:build !short

package runner_test

import (
	"log"
	"os"
	"os/exec"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// dir holds the memory plugin and the example's archive.
var dir string

func TestMain(m *testing.M) {
	var err error
	dir, err = os.MkdirTemp("", "benchctl-runner-*")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)
	out, err := exec.Command("go", "build", "-ldflags=-s -w", "-o", dir+"/", testenv.Path("plugins/memory/cmd/...")).CombinedOutput()
	if err != nil {
		log.Panicf("build the plugin: %v\n%s", err, out)
	}
	os.Setenv("BENCHCTL_PLUGIN_PATH", dir)
	m.Run()
}
