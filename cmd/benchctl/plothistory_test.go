package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"html"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestHistoryChartHasTheMarksOfTheTables(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	archive := unpackArchive(t, "archives/invented-weeks.db.gz")
	file, again := filepath.Join(t.TempDir(), "first.svg"), filepath.Join(t.TempDir(), "again.svg")
	archiveOutput(t, archive, "plot", "history", "-o", file)
	archiveOutput(t, archive, "plot", "--from", file, "-o", again)
	svg, err := os.ReadFile(file)
	orFatal(t, err)
	redrawn, err := os.ReadFile(again)
	orFatal(t, err)
	if !bytes.Equal(svg, redrawn) {
		t.Error("--from draws another chart")
	}
	var answer struct {
		Tables []struct {
			Comparisons []struct {
				Side string
				Rows []struct {
					Nodes, Threads int
					Cells          []struct {
						Change float64
						Marked bool
					}
				}
			}
		} `json:"over_time"`
	}
	orFatal(t, json.Unmarshal(archiveOutput(t, archive, "history", "--json"), &answer))
	lines := strings.Split(html.UnescapeString(string(svg)), "\n")
	marks := 0
	for _, o := range answer.Tables[0].Comparisons {
		for _, row := range o.Rows {
			if !row.Cells[0].Marked {
				continue
			}
			marks++
			panel := format.Count(row.Nodes, "node") + ", " + format.Count(row.Threads, "thread") + ": "
			label := o.Side + " " + strings.Replace(fmt.Sprintf("%+.0f %%", 100*row.Cells[0].Change), "-", "−", 1)
			if !slices.ContainsFunc(lines, func(line string) bool { return strings.Contains(line, panel) && strings.Contains(line, label) }) {
				t.Errorf("the chart lacks %s%s", panel, label)
			}
		}
	}
	if marks == 0 {
		t.Error("the history marks no change")
	}
}
