package clitest

import (
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

const (
	// ImagesDir has the images of the manual.
	ImagesDir = "docs/images"
	// UpdateImages is the command that draws them again.
	UpdateImages = "UPDATE=1 go test -run 'TestImagesAreFresh|FirstSlide|Screenshot' ./internal/e2e/..."
	// FirstSlideImage is drawn by `benchctl report`.
	FirstSlideImage = "review.svg"
	// Screenshot shows the web UI.
	Screenshot = "web-charts.png"
	// ManualArchive has the two suites that the guides show. Replace it whenever these experiments are run again.
	ManualArchive = "archives/both-suites-5-adapters.db.gz"
	// MainOfTwoStores selects one setup of two stores in archives/fsync-matrix.db.gz.
	MainOfTwoStores = "store:etcd,zookeeper nodes:3 threads:16 fsync:0s"
)

// DocPage returns the text of a page, whose path is relative to docs.
func DocPage(t *testing.T, path string) string {
	t.Helper()
	return string(FileBytes(t, testenv.Path("docs/"+path)))
}
