package adapter

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// fakeMachine has only the given shell scripts. Those in bin/ are on PATH, and the others are Debian's.
func fakeMachine(t *testing.T, programs map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	t.Setenv("PATH", filepath.Join(dir, "bin"))
	t.Setenv("JAVA_HOME", "")
	t.Setenv("XDG_CACHE_HOME", dir)
	for _, path := range []*string{&debianJava, &debianJar, &debianPython, &debianNode} {
		before := *path
		t.Cleanup(func() { *path = before })
		*path = filepath.Join(dir, filepath.Base(before))
	}
	err := os.Mkdir(filepath.Join(dir, "bin"), 0o700)
	if err != nil {
		t.Fatal(err)
	}
	for name, result := range programs {
		err = os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+result+"\n"), 0o700)
		if err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestANameGivesARuntimeOrTheCommandThatInstallsIt(t *testing.T) {
	type programs = map[string]string
	for name, c := range map[string]struct {
		driver, adapter  string
		has              programs
		program, install string
	}{
		"no Java": {"zookeeper", "java", nil, "", "`apt-get install default-jdk-headless zookeeper`"},
		"no jar":  {"zookeeper", "java", programs{"bin/java": "true"}, "", "`apt-get install zookeeper`"},
		"only a JRE": {
			"zookeeper", "java", programs{"bin/java": "false", "zookeeper.jar": ""}, "", "install default-jdk-headless`",
		},
		"a JDK behind a JRE": {
			"zookeeper", "java", programs{"bin/java": "false", "java": "true", "zookeeper.jar": ""}, "java", "",
		},
		"no kazoo":       {"zookeeper", "kazoo", programs{"python3": "false"}, "", "`apt-get install python3-kazoo`"},
		"Debian's kazoo": {"zookeeper", "kazoo", programs{"bin/python3": "false", "python3": "true"}, "python3", ""},
		"own kazoo":      {"zookeeper", "kazoo", programs{"bin/python3": "true", "python3": "true"}, "bin/python3", ""},
		"no Node":        {"etcd", "etcd3", nil, "", "`apt-get install npm && npm install "},
		"no etcd3":       {"etcd", "etcd3", programs{"bin/node": "false", "bin/npm": ""}, "", "`npm install "},
		"a namesake":     {"etcd", "etcd3", programs{"bin/node": "true", "bin/etcd3": ""}, "bin/node", ""},
		"another driver": {"etcd", "kazoo", programs{"bin/kazoo": "", "python3": "true"}, "bin/kazoo", ""},
	} {
		t.Run(name, func(t *testing.T) {
			dir := fakeMachine(t, c.has)
			command, err := Command(t.Context(), c.driver, c.adapter, nil)
			if c.install != "" {
				if err == nil || !strings.Contains(err.Error(), c.install) {
					t.Errorf("got %q, %v, want an error with %s", command, err, c.install)
				}
			} else if err != nil || command[0] != filepath.Join(dir, c.program) {
				t.Errorf("got %q, %v, want %s", command, err, c.program)
			}
		})
	}
}

func TestACopyOfTheJavaAdapterHasTheSameFlags(t *testing.T) {
	jar := debianJar
	fakeMachine(t, map[string]string{"java": "true", "zookeeper.jar": ""})
	command, err := Command(t.Context(), "zookeeper", "java", nil)
	if err != nil {
		t.Fatal(err)
	}
	last := len(command) - 1
	script, err := os.ReadFile(command[last])
	want := "#!/usr/bin/env -S java " + strings.ReplaceAll(strings.Join(command[1:last], " "), debianJar, jar) + "\n"
	if err != nil || !strings.HasPrefix(string(script), want) {
		t.Errorf("the script does not begin with %q: %v", want, err)
	}
}
