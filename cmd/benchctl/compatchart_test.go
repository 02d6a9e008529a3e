package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/slidetest"
)

func TestCompatThroughputChartIsRedrawnAsItWas(t *testing.T) {
	t.Parallel()
	archive := unpackArchive(t, "compat/5cb01816/archive.db")
	const released = "testdata/compat/5cb01816/throughput.svg"
	plot := func(name string, args ...string) string {
		file := filepath.Join(t.TempDir(), name)
		archiveOutput(t, archive, append([]string{"plot", "-o", file}, args...)...)
		return file
	}
	redrawn := plot("redrawn.svg", "--from", released)
	total := plot("total.svg", "throughput", "experiment:3")
	perThread := []string{" thread<", ">251<", ">751<", ">125<", ">373<"}
	inTotal := []string{">Writes per second<", "eads per second<"}
	for file, want := range map[string][]string{
		released:                                 perThread,
		redrawn:                                  perThread,
		plot("twice.svg", "--from", redrawn):     perThread,
		total:                                    inTotal,
		plot("total-again.svg", "--from", total): inTotal,
	} {
		content, err := os.ReadFile(file)
		orFatal(t, err)
		for _, text := range want {
			if !strings.Contains(string(content), text) {
				t.Errorf("%s lacks %s", filepath.Base(file), text)
			}
		}
	}
}

func TestCompatChartOfSeveralThreadCountsStaysPerThread(t *testing.T) {
	t.Parallel()
	archive := releaseArchive(t, "fe603a43")
	released := filepath.Join(compatDir, "3ae56f03", "throughput-threads.svg")
	redrawn := filepath.Join(t.TempDir(), "redrawn.svg")
	twice := filepath.Join(t.TempDir(), "twice.svg")
	archiveOutput(t, archive, "plot", "--from", released, "-o", redrawn)
	archiveOutput(t, archive, "plot", "--from", redrawn, "-o", twice)
	for _, file := range []string{released, redrawn, twice} {
		drawn, err := readChart(file)
		orFatal(t, err)
		if metric := drawn.Options["metric"]; metric != "throughput-per-thread" {
			t.Errorf("%s has the metric %q", filepath.Base(file), metric)
		}
		texts := textsOfChart(t, file)
		if !slices.Contains(texts, "149") || !slices.Contains(texts, "115") { // two threads have 230 in total
			t.Errorf("%s lacks the values per thread: %q", filepath.Base(file), texts)
		}
	}
}

func TestCompatPartOfAnEarlierLayoutKeepsItsRunsAndMetric(t *testing.T) {
	t.Parallel()
	const name = "replication-part2.svg"
	archive := bothSuites(t)
	file := filepath.Join(t.TempDir(), name)
	orFatal(t, os.WriteFile(file, releaseFile(t, "edc2a411", name), 0o600))
	before, err := readChart(file)
	orFatal(t, err)
	archiveOutput(t, archive, "plot", "--from", file)
	after, err := readChart(file)
	orFatal(t, err)
	if !slices.Equal(before.Runs, after.Runs) || after.EarlierLayout {
		t.Errorf("the chart was %+v, and is %+v", before, after)
	}
	texts := textsOfChart(t, file)
	if !slidetest.Contains(texts, "p99") || slidetest.Contains(texts, "CPU time") {
		t.Errorf("the chart should still show p99: %q", texts)
	}
	files, err := os.ReadDir(filepath.Dir(file))
	if err != nil || len(files) != 1 {
		t.Errorf("the directory has %v: %v", files, err)
	}
}

func TestCompatChartKeepsItsTypedOrderAndNames(t *testing.T) {
	t.Parallel()
	archive := releaseArchive(t, "d5495f57")
	released := filepath.Join(compatDir, "d5495f57", "named.svg")
	redrawn := filepath.Join(t.TempDir(), "redrawn.svg")
	twice := filepath.Join(t.TempDir(), "twice.svg")
	archiveOutput(t, archive, "plot", "--from", released, "-o", redrawn)
	archiveOutput(t, archive, "plot", "--from", redrawn, "-o", twice)
	want := []string{"raftembed", "Today", "etcd 3.7.4"}
	for _, file := range []string{released, redrawn, twice} {
		var stores []string
		for _, text := range textsOfChart(t, file) {
			if slices.Contains(want, text) && !slices.Contains(stores, text) {
				stores = append(stores, text)
			}
		}
		if !slices.Equal(stores, want) {
			t.Errorf("%s has the stores %q, want %q", filepath.Base(file), stores, want)
		}
	}
}
