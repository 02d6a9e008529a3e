package archive

import (
	"errors"
	"path/filepath"
	"testing"
)

func TestGuestFollowsAWriterAndNeverMixesVersions(t *testing.T) {
	path := filepath.Join(t.TempDir(), "x.db")
	closeNow(t, openAt(t, path))
	reader, err := connectGuests(path)
	if err != nil {
		t.Fatal(err)
	}
	guest := &Archive{path: path, reader: reader, schema: Schema}
	defer guest.Close()
	expectRuns := func(want int64) {
		t.Helper()
		if got := one[int64](t, guest, "select count(*) from runs"); got != want {
			t.Errorf("%d runs, want %d", got, want)
		}
	}
	overtaken, err := guest.Query(t.Context(), "select name from sqlite_schema")
	if err != nil || !overtaken.Next() {
		t.Fatal(err)
	}
	defer overtaken.Close()
	expectRuns(0)
	if beside(path, "-wal") || beside(path, "-shm") {
		t.Error("the guest created side files")
	}

	writer := openAt(t, path)
	finished(t, writer, 2, 2, 1000)
	closeNow(t, writer)
	for overtaken.Next() {
	}
	if err := overtaken.Err(); !errors.Is(err, ErrBusy) {
		t.Errorf("a query during which the file changed ended with %v", err)
	}
	expectRuns(1)

	finished(t, openAt(t, path), 1, 1, 10) // this run is only in the log
	expectRuns(2)
}
