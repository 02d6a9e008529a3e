package zookeeper

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestFindRelease(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	parent := t.TempDir()
	unpack := func(version string) string {
		home := filepath.Join(parent, "apache-zookeeper-"+version+"-bin")
		for _, file := range []string{"bin/zkServer.sh", "lib/zookeeper-" + version + ".jar"} {
			os.MkdirAll(filepath.Dir(filepath.Join(home, file)), 0o700)
			err := os.WriteFile(filepath.Join(home, file), nil, 0o700)
			if err != nil {
				t.Fatal(err)
			}
		}
		return home
	}
	if home, err := findRelease(parent); err == nil {
		t.Errorf("no release: found %s", home)
	}
	err := os.Symlink(unpack("3.8.4"), filepath.Join(parent, "zookeeper"))
	if err != nil {
		t.Fatal(err)
	}
	if home, err := findRelease(parent); err != nil || releaseVersion(home) != "3.8.4" {
		t.Errorf("one release and a link to it: %s, %v", home, err)
	}
	newer := unpack("3.9.3")
	if home, err := findRelease(parent); err == nil || !strings.Contains(err.Error(), newer) {
		t.Errorf("two releases: %s, %v", home, err)
	}
	t.Setenv("PATH", filepath.Join(newer, "bin"))
	if home, err := findRelease(parent); err != nil || releaseVersion(home) != "3.9.3" {
		t.Errorf("one of two releases on PATH: %s, %v", home, err)
	}
}
