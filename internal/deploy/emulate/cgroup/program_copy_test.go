package cgroup

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"
)

func TestCopiedProgramKeepsItsNameAndItsNeighbours(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux has cgroups")
	}
	installed := t.TempDir()
	program := filepath.Join(installed, "bin", "shell")
	link := filepath.Join(installed, "sh")
	script := filepath.Join(installed, "share", "script")
	for _, err := range []error{
		copyUncached("/bin/sh", program),
		os.Symlink(program, link),
		os.Mkdir(filepath.Dir(script), 0o700),
		os.WriteFile(script, []byte("#!/bin/sh\nprintf found\n"), 0o700),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	copies, err := CopyPrograms(filepath.Join(t.TempDir(), "root"), []string{script, "sh", installed, "/missing", link})
	if err != nil || len(copies) != 1 {
		t.Fatalf("copied %v (%v), want only %s", copies, err, link)
	}
	own, err := os.Lstat(copies[link])
	original, _ := os.Stat(program)
	if err != nil || !own.Mode().IsRegular() || os.SameFile(own, original) || own.Name() != "sh" {
		t.Fatalf("%s is no copy with the name sh: %v", copies[link], err)
	}
	output, err := exec.Command(copies[link], filepath.Dir(copies[link])+"/../share/script").Output()
	if err != nil || string(output) != "found" {
		t.Errorf("the copy printed %q (%v) for a script relative to itself", output, err)
	}
}
