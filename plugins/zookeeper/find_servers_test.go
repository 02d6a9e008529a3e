package zookeeper

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
)

func unpack(t *testing.T, parent, version string) string {
	t.Helper()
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

func TestFindRelease(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	parent := t.TempDir()
	if home, err := findRelease(parent); err == nil {
		t.Errorf("no release: found %s", home)
	}
	err := os.Symlink(unpack(t, parent, "3.8.4"), filepath.Join(parent, "zookeeper"))
	if err != nil {
		t.Fatal(err)
	}
	if home, err := findRelease(parent); err != nil || releaseVersion(home) != "3.8.4" {
		t.Errorf("one release and a link to it: %s, %v", home, err)
	}
	newer := unpack(t, parent, "3.9.3")
	if home, err := findRelease(parent); err == nil || !strings.Contains(err.Error(), newer) {
		t.Errorf("two releases: %s, %v", home, err)
	}
	t.Setenv("PATH", filepath.Join(newer, "bin"))
	if home, err := findRelease(parent); err != nil || releaseVersion(home) != "3.9.3" {
		t.Errorf("one of two releases on PATH: %s, %v", home, err)
	}
}

func TestAnOptionNamesTheInstallation(t *testing.T) {
	parent := t.TempDir()
	t.Chdir(parent)
	t.Setenv("ZOOKEEPER_HOME", unpack(t, parent, "3.8.4"))
	newer := unpack(t, parent, "3.9.4")
	for binary, want := range map[string]string{
		"":                          "3.8.4",
		newer:                       "3.9.4",
		"./" + filepath.Base(newer): "3.9.4",
		filepath.Base(newer):        "", // a resumed plan needs no consent for this value
		parent:                      "",
		"./missing":                 "",
	} {
		given := map[string]string{optionBinary: binary}
		local := Driver().Info().Options
		for _, declared := range [][]driver.Option{local, driver.WithoutLookup(local, given)} {
			options, err := driver.FillOptions(name, declared, given)
			home := ""
			if err == nil {
				home, err = findHome(driver.Setup{Options: options})
			}
			if (err != nil) != (want == "") || releaseVersion(home) != want {
				t.Errorf("%q: got %s, %v; want release %q", binary, home, err, want)
			}
		}
	}
}
