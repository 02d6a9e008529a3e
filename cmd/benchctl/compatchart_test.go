package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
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
	perThread := []string{">ops/s per thread<", ">251<", ">751<", ">125<", ">373<"}
	inTotal := []string{">ops/s in total<", ">writes<", ">reads<"}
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
