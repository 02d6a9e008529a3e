package usage_test

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// manualImage is a file in docs/images, and the arguments of `benchctl plot` that draw it from an
// archive in testdata.
type manualImage struct{ file, archive, plot string }

// internal/cli/testdata/archives/README.md describes the archives.
var manualImages = []manualImage{
	{"etcd-zookeeper.svg", readmeArchive, "throughput 1"},
	{"etcd-zookeeper-threads.svg", clitest.ManualArchive, "threads experiment:1 --brief --preset slide"},
	{"hardware.svg", "archives/fsync-matrix.db.gz", "hardware"},
	{"leader-kill-timeline.svg", "compat/2ea75c2/archive.db", "timeline run:7"},
	{"setups-over-time.svg", "archives/invented-weeks.db.gz", "history nodes:3 --preset slide"},
	{"matrix.svg", clitest.ManualArchive, "threads"},
	{"over-time.svg", "archives/invented-nights.db.gz", "history --metric p99"},
	{"charts/boxplot.svg", "archives/fsync-matrix.db.gz", "boxplot " + clitest.MainOfTwoStores + ""},
	{"charts/cdf.svg", "archives/compare-stores-1-samples.db.gz", "cdf nodes:3 threads:16"},
	{"charts/cost.svg", "archives/compare-stores-1-samples.db.gz", "cost nodes:3 threads:16"},
	{"charts/failover.svg", "archives/leader-kill.db.gz", "failover"},
	{"charts/fairness.svg", "archives/compare-stores-1-samples.db.gz", "fairness run:4"},
	{"charts/grid.svg", "archives/fsync-matrix.db.gz", "grid store:etcd,raftembed nodes:3 op:set --vs etcd"},
	{"charts/heatmap.svg", "archives/compare-stores-1-samples.db.gz", "heatmap run:4"},
	{"charts/latency.svg", "archives/fsync-matrix.db.gz", "latency " + clitest.MainOfTwoStores + ""},
	{"charts/outage.svg", "archives/sizing-1.db.gz", "outage nodes:3 phase:load_failover"},
	{"charts/target.svg", clitest.ManualArchive, "target experiment:2 --preset slide"},
	{"charts/throughput.svg", clitest.ManualArchive, "throughput"},
	{"charts/verdict.svg", "archives/fsync-matrix.db.gz", "verdict " + clitest.MainOfTwoStores + ""},
}

// programVersion matches the version in a chart's provenance, which differs between builds.
var programVersion = regexp.MustCompile(`(program(?:"|&#34;|&quot;):(?:"|&#34;|&quot;)benchctl) [^"&]+`)

func TestImagesAreFresh(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	archives := map[string]string{}
	for _, image := range manualImages {
		if archives[image.archive] == "" {
			archives[image.archive] = clitest.UnpackArchive(t, image.archive)
		}
		t.Run(image.file, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "chart.svg")
			clitest.ArchiveOutput(t, archives[image.archive], slices.Concat([]string{"plot", "-o", file}, strings.Fields(image.plot))...)
			expectFreshImage(t, file, image.file)
		})
	}
}

// expectFreshImage compares a chart with its copy in the manual.
func expectFreshImage(t *testing.T, file, image string) {
	t.Helper()
	drawn, err := os.ReadFile(file)
	testenv.Must(t, err)
	drawn = programVersion.ReplaceAll(drawn, []byte("$1"))
	path := filepath.Join(testenv.Path(clitest.ImagesDir), image)
	if os.Getenv("UPDATE") != "" {
		testenv.Must(t, os.WriteFile(path, drawn, 0o644))
	}
	committed, err := os.ReadFile(path)
	if err != nil || !bytes.Equal(committed, drawn) {
		t.Errorf("docs/images/%s is stale or missing: run `%s`, and look at the image", image, clitest.UpdateImages)
	}
}

func TestEveryImageHasACommand(t *testing.T) {
	t.Parallel()
	testenv.Must(t, fs.WalkDir(os.DirFS(testenv.Path(clitest.ImagesDir)), ".", func(path string, entry fs.DirEntry, err error) error {
		listed := slices.ContainsFunc(manualImages, func(image manualImage) bool { return image.file == path })
		if err == nil && !entry.IsDir() && !listed && path != clitest.FirstSlideImage && path != clitest.Screenshot {
			t.Errorf("docs/images/%s is not in manualImages, so nothing checks that it is fresh", path)
		}
		return err
	}))
}
