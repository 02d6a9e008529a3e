package revision

import (
	"os"
	"testing"
	"testing/fstest"
)

func TestAJavaReleaseIsIdentifiedByItsJars(t *testing.T) {
	t.Chdir(t.TempDir())
	err := os.CopyFS(".", fstest.MapFS{
		"old/lib/server.jar":  {Data: []byte("1")},
		"copy/lib/server.jar": {Data: []byte("1")},
		"copy/logs/out":       {},
		"new/lib/server.jar":  {Data: []byte("2")},
	})
	if err != nil {
		t.Fatal(err)
	}
	source, err := OpenBinaries([]string{"old", "copy", "new"})
	if err != nil {
		t.Fatal(err)
	}
	all := source.Revisions()
	if all[0].ID != all[1].ID || all[0].ID == all[2].ID {
		t.Errorf("got %+v", all)
	}
	_, err = OpenBinaries([]string{"old", "copy/logs"})
	if err == nil {
		t.Error("a directory without jars was accepted")
	}
}
