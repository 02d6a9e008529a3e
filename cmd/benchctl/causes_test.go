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
