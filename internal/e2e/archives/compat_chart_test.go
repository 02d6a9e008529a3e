package archives_test

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestCompatChartKeepsItsTypedOrderAndNames(t *testing.T) {
	t.Parallel()
	archive := clitest.ReleaseArchive(t, "d5495f57")
	released := filepath.Join(testenv.Path(clitest.CompatDir), "d5495f57", "named.svg")
	redrawn := filepath.Join(t.TempDir(), "redrawn.svg")
	twice := filepath.Join(t.TempDir(), "twice.svg")
	clitest.ArchiveOutput(t, archive, "plot", "--from", released, "-o", redrawn)
	clitest.ArchiveOutput(t, archive, "plot", "--from", redrawn, "-o", twice)
	want := []string{"raftembed", "Today", "etcd 3.7.4"}
	for _, file := range []string{released, redrawn, twice} {
		var stores []string
		for _, text := range clitest.TextsOfChart(t, file) {
			if slices.Contains(want, text) && !slices.Contains(stores, text) {
				stores = append(stores, text)
			}
		}
		if !slices.Equal(stores, want) {
			t.Errorf("%s has the stores %q, want %q", filepath.Base(file), stores, want)
		}
	}
}
