package node

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
)

const (
	logEnding = ".log"   // suffix of a process's log file in the node's directory
	maxLog    = 32 << 10 // maximum bytes of a log to read
)

func (m *member) logOf(process string) string {
	return filepath.Join(m.place.Dir, process+logEnding)
}

// readEnd returns the tail of a process's log after an offset.
func (m *member) readEnd(process string, from int64) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), stopGrace)
	defer cancel()
	content, err := m.host.ReadFile(ctx, m.logOf(process), from, maxLog)
	return strings.ToValidUTF8(strings.TrimSpace(string(content)), "?"), err
}

// readLog returns the tails of the logs of a node's processes, labelled by process name if
// there are several. The result `started` is false if no process was ever started.
func (m *member) readLog() (text string, started bool) {
	var parts []string
	for _, p := range append(slices.Clone(m.Helpers), driver.Process{Name: mainProcess}) {
		text, err := m.readEnd(p.Name, 0)
		if errors.Is(err, fs.ErrNotExist) {
			continue // the process was never started
		}
		if err != nil {
			text = fmt.Sprintf("(its log cannot be read: %v)", err)
		}
		started = true
		if len(m.Helpers) > 0 {
			text = p.Name + ":\n" + text
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, "\n\n"), started
}

// Logs returns the tail of each node's log, by node name. It is valid after Close. A node
// that printed nothing has an empty entry.
func (c *Cluster) Logs() map[string]string { return c.logs }

func (c *Cluster) readLogs() map[string]string {
	logs := map[string]string{}
	for _, m := range c.nodes {
		if log, started := m.readLog(); started {
			logs[m.Name] = c.hide(log)
		}
	}
	return logs
}
