package usage_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestEveryChartHasTheGivenNames(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	file := clitest.UnpackArchive(t, clitest.ManualArchive)
	dir := t.TempDir()
	sides := []string{"zookeeper,etcd", "--name", "zookeeper=Today", "--name", "etcd=Next"}
	clitest.ArchiveOutput(t, file, append([]string{"plot", "all", "-o", filepath.Join(dir, "all")}, sides...)...)
	clitest.ArchiveOutput(t, file, append([]string{"report", "-o", dir}, sides...)...)
	charts, err := filepath.Glob(filepath.Join(dir, "*", "*.svg"))
	testenv.Must(t, err)
	label := regexp.MustCompile(`>(Today|Next|etcd|ZooKeeper)[<,]`)
	for _, path := range charts {
		content, err := os.ReadFile(path)
		testenv.Must(t, err)
		for _, match := range label.FindAllStringSubmatch(string(content), -1) {
			if match[1] != "Today" && match[1] != "Next" {
				t.Errorf("%s has the label %s", path, match[1])
			}
		}
	}
	clitest.ArchiveOutput(t, file, "report", "--from", filepath.Join(dir, "report.md"))
	for _, slide := range []string{"review", "features", "stores", "latency", "target", "failover"} {
		again := filepath.Join(dir, "slides", slide+".svg")
		if slide != "review" && slide != "features" { // only the report redraws a table
			drawn := again
			again = filepath.Join(t.TempDir(), "again.svg")
			clitest.ArchiveOutput(t, file, "plot", "--from", drawn, "-o", again)
		}
		content, err := os.ReadFile(again)
		testenv.Must(t, err)
		first := label.FindString(string(content))
		if !strings.Contains(first, "Today") {
			t.Errorf("the redrawn slide %s begins with %q, want Today", slide, first)
		}
	}
}

func TestSidesKeepTheirColoursInAnyOrder(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	file := filepath.Join(dir, "benchctl.db")
	table := filepath.Join(dir, "results.csv")
	const rows = "store,store-version,nodes,threads,workload,op,throughput\netcd,1.0,1,1,w,set,5\netcd,2.0,1,1,w,set,6\nmine,1.0,1,1,w,set,7\n"
	testenv.Must(t, os.WriteFile(table, []byte(rows), 0o644))
	clitest.ArchiveOutput(t, file, "import", table)
	fill := regexp.MustCompile(`fill:#(..)(..)(..)`) // of shapes, not of text
	coloursOf := func(args string) (colours []string) {
		path := filepath.Join(dir, "chart.svg")
		clitest.ArchiveOutput(t, file, append([]string{"plot", "throughput", "-o", path}, strings.Fields(args)...)...)
		content, err := os.ReadFile(path)
		testenv.Must(t, err)
		for _, match := range fill.FindAllStringSubmatch(string(content), -1) {
			isGrey := match[1] == match[3]
			if !isGrey && !slices.Contains(colours, match[0]) {
				colours = append(colours, match[0])
			}
		}
		return colours
	}
	want := coloursOf("etcd,mine store-version:1.0,2.0")
	slices.Reverse(want)
	got := coloursOf("mine,etcd store-version:2.0,1.0 --name mine=Ours --name 2.0=Next")
	if len(got) != 3 || !slices.Equal(got, want) {
		t.Errorf("the reversed bars have the colours %v, want three: %v", got, want)
	}
}
