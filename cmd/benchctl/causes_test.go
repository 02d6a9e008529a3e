package main

import (
	"path/filepath"
	"testing"
)

func TestKineIsNotTakenForEtcd(t *testing.T) {
	t.Parallel()
	c := defaultKine.start(t)
	s := start(t, filepath.Join(t.TempDir(), "a.db"), "run", "--dry-run", "--store", "etcd", "--endpoints", c.address)
	s.ends("the wrong store", exitFailed)
	expectMentions(t, s.stderr.String(), "is kine, not etcd", "--store kine")
}

func TestOpenFileLimitIsCheckedBeforeTheRun(t *testing.T) {
	t.Parallel()
	for threads, want := range map[string]int{"800": exitDone, "1000": exitUsage} {
		s := prepared(t, "", nil, filepath.Join(t.TempDir(), "a.db"), "run", "--dry-run", "--store", "etcd", "--nodes", "1", "--threads", threads)
		s.cmd.Path = "/bin/sh"
		s.cmd.Args = append([]string{"sh", "-c", `ulimit -n 1024 && exec "$0" "$@"`}, s.cmd.Args...)
		s.begin()
		s.ends(threads+" threads", want)
		if want == exitUsage {
			expectMentions(t, s.stderr.String(), "open files", "1,024", "ulimit -Hn")
		}
	}
}
