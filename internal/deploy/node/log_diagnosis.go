package node

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"unicode"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/secret"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

const (
	logLines    = 15  // lines of a node's log to show in an error
	longestLine = 300 // characters of each
	lastWords   = 3   // lines that a server may log between the reason for its exit and the exit
)

// A cause is a known reason why a server does not start.
type cause struct {
	name    string
	pattern *regexp.Regexp // matches a line of the log

	ofSpace   bool // more disk space would help
	ofSetting bool // the error matches ErrRefused
}

// progressLevels are the log levels at which a server reports its normal progress.
var progressLevels = []string{"trace", "debug", "debu", "dbg", "info", "inf"}

var causes = []cause{
	{name: "the disk is full", pattern: regexp.MustCompile(`(?i)no space left on device|database or disk is full`), ofSpace: true},
	{name: "the disk quota is exceeded", pattern: regexp.MustCompile(`(?i)disk quota exceeded`), ofSpace: true},
	{name: "the filesystem is read-only", pattern: regexp.MustCompile(`(?i)read-only file system`)},
	{name: "a port is in use", pattern: regexp.MustCompile(`(?i)address (already )?in use`)},
	{name: "the server does not know a flag", ofSetting: true,
		pattern: regexp.MustCompile(`(?i)flag provided but not defined|unknown (shorthand )?flag|unrecognized (VM )?option`)},
	{name: "the server rejects a flag's value", ofSetting: true,
		pattern: regexp.MustCompile(`(?i)invalid (boolean )?value ".*" for (flag )?-|invalid argument ".*" for ".*" flag`)},
	{name: "the server rejects a setting", ofSetting: true,
		pattern: regexp.MustCompile(`(?i)invalid config key|unknown field "|bad directive or wrong number of arguments|unrecognized configuration parameter`)},
	{name: "the server is out of memory",
		pattern: regexp.MustCompile(`(?i)cannot allocate memory|out of memory|java\.lang\.OutOfMemoryError|could not reserve enough space`)},
	{name: "the limit on open files is reached", pattern: regexp.MustCompile(`(?i)too many open files`)},
	{name: "a permission is missing", pattern: regexp.MustCompile(`(?i)permission denied`)},
}

var (
	// stackFrame matches the lines of Go's and Java's stack traces.
	stackFrame = regexp.MustCompile(`^(goroutine \d+ .*:$|created by \S|\t\S+\.(go|s):\d+|[\w./-]+\.\S*\(.*\)$|panic\(.*\)$|` +
		`\s+at \S+\(.*\)|\s+\.\.\. \d+ (more|common frames omitted))`)
	colorCode = regexp.MustCompile(`\x1b\[[0-9;]*m`)
	// logLevel matches the first level in a line, as JSON, logfmt and plain-text logs write it.
	logLevel = regexp.MustCompile(`(?:"level":"|level=)(\w+)|\b(TRACE|DEBUG?|DBG|INFO?|WARN|WARNING|WRN|ERROR?|ERR|FATAL?|FTL|PANIC?)\b`)
	// logWarning captures the message of a warning or an error. Redis marks them with #.
	logWarning = regexp.MustCompile(`(?:(?i:\b(?:warn|warning|wrn|error|err)\b)| # )[]":, ]*(?:ts":.*?"caller":".*?",)?(.*?)}?$`)
)

// withLog adds the evidence in a process's log to the error about its start. If the log shows a
// known cause, the error leads with that cause and quotes one line. Otherwise it ends with the
// log's last lines, and `explained` is false. p is nil for a node in the plugin's process.
func (c *Cluster) withLog(m *member, p *nodeProcess, failure error) (explained bool, _ error) {
	if p == nil {
		return false, failure
	}
	text, err := m.readEnd(p.name, p.Logged())
	switch {
	case err != nil:
		err = fmt.Errorf("%w; its log cannot be read: %s", failure, err.Error())
	case text == "":
		err = fmt.Errorf("%w; its log is empty", failure)
	default:
		explained, err = explainLog(c.hide(text), failure)
		if explained {
			return true, m.withLogDirHint(err)
		}
	}
	// On a full disk, a server cannot log its error. Writes to a disk with injected faults may hang.
	if m.place.LogDir != "" && m.diskIsFull(m.place.LogDir) {
		return true, usererr.With(usererr.OtherLogDir, fmt.Errorf("a test write in the log directory of node %s finds no space left: %w", m.Name, err))
	}
	if len(c.disks) == 0 && m.diskIsFull(m.place.Dir) {
		return true, usererr.With(usererr.FreeDataDir, fmt.Errorf("a test write in the directory of node %s finds no space left: %w", m.Name, err))
	}
	return false, err
}

// withLogDirHint adds the log directory to the remedy for a full disk, because a server's message need not say which is full.
func (m *member) withLogDirHint(err error) error {
	if m.place.LogDir != "" && slices.ContainsFunc(usererr.HintOf(err), func(h usererr.Hint) bool { return h.Remedy == usererr.FreeDataDir }) {
		return usererr.With(usererr.OtherLogDir, err)
	}
	return err
}

// diskIsFull reports whether a small write in one of the node's directories fails for lack of space.
func (m *member) diskIsFull(parent string) bool {
	m.mu.Lock() // otherwise the write could recreate the directory while Close removes it
	defer m.mu.Unlock()
	if m.closed {
		return false
	}
	ctx, cancel := context.WithTimeout(context.Background(), stopGrace)
	defer cancel()
	dir := filepath.Join(parent, "write-test")
	err := m.host.WriteFile(ctx, filepath.Join(dir, "block"), make([]byte, 4096))
	_ = m.host.RemoveFolder(ctx, dir)                                          // at the latest, it is removed with the node's directory
	return err != nil && strings.Contains(err.Error(), syscall.ENOSPC.Error()) // a remote host returns only the text
}

// exitCause returns the line in the log of a process that explains its exit, or "".
func (c *Cluster) exitCause(m *member, p *nodeProcess) string {
	text, err := m.readEnd(p.name, p.Logged())
	if err != nil {
		return ""
	}
	found, line := findCause(messagesOf(c.hide(text)), true)
	if found == nil {
		return ""
	}
	return strings.TrimPrefix(excerpt(line, found.pattern), "Terminating due to ") // the JVM's wording
}

// StartupWarning returns the first warning in the nodes' logs that names a setting, or "". It reads the logs only
// once, so that a reused cluster gives the same answer.
func (c *Cluster) StartupWarning(key, value string) string {
	c.readStartup.Do(func() { c.startupLogs = c.readLogs() })
	named := regexp.MustCompile(`(?i)(^|[^\w-]|--)` + strings.ReplaceAll(regexp.QuoteMeta(key), "-", "[- ]") + `($|[^\w-])`)
	if strings.TrimFunc(key, unicode.IsLower) == "" { // a word such as `save` also occurs in prose
		named = regexp.MustCompile("(['\"`]|--)" + key + `($|[^\w-])|\b` + key + `\b.*\b` + regexp.QuoteMeta(value) + `\b`)
	}
	for _, m := range c.nodes {
		for _, line := range messagesOf(c.startupLogs[m.Name]) {
			match := logWarning.FindStringSubmatch(line)
			if match != nil && !slices.Contains(progressLevels, levelOf(line)) && named.MatchString(match[1]) {
				return excerpt(match[1], named)
			}
		}
	}
	return ""
}

// messagesOf returns the lines of a log without stack traces.
func messagesOf(text string) []string {
	lines := strings.Split(colorCode.ReplaceAllString(text, ""), "\n")
	messages := moreslices.Filter(lines, func(line string) bool {
		return strings.TrimSpace(line) != "" && !stackFrame.MatchString(line)
	})
	if len(messages) > 0 {
		return messages
	}
	return lines
}

func explainLog(text string, failure error) (explained bool, _ error) {
	lines := messagesOf(text)
	exited := !errors.Is(failure, ErrNotReady)
	if found, line := findCause(lines, exited); found != nil {
		failure = fmt.Errorf("%s: %w; its log says: %s", found.name, failure, excerpt(line, found.pattern))
		if found.ofSpace {
			failure = usererr.With(usererr.FreeDataDir, failure)
		}
		if found.ofSetting {
			failure = usererr.Errorf(ErrRefused, "%w", failure)
		}
		return true, failure
	}
	lines = lines[max(0, len(lines)-logLines):]
	for i, line := range lines {
		lines[i] = excerpt(line, nil)
	}
	return false, fmt.Errorf("%w; its log ends:\n%s", failure, strings.Join(lines, "\n"))
}

// findCause returns the last known cause in a log, and the line that shows it. A server may
// survive what it logs, so a line is ignored if its level is low, or if the server went on to
// log its normal progress.
func findCause(lines []string, exited bool) (_ *cause, line string) {
	progress := 0
	for i, line := range slices.Backward(lines) {
		switch level := levelOf(line); {
		case slices.Contains(progressLevels, level):
			progress++
			continue
		case slices.Contains([]string{"warn", "warning", "wrn"}, level) && i < len(lines)-1-lastWords:
			continue
		}
		if progress > lastWords || !exited && progress > 0 {
			break
		}
		if at := slices.IndexFunc(causes, func(c cause) bool { return c.pattern.MatchString(line) }); at >= 0 {
			if i > 0 && strings.HasPrefix(lines[i-1], ">>> ") { // Redis quotes the rejected line first
				line = lines[i-1] + ": " + line
			}
			return &causes[at], line
		}
	}
	return nil, ""
}

func levelOf(line string) string {
	match := logLevel.FindStringSubmatch(line)
	if match == nil {
		return ""
	}
	return strings.ToLower(cmp.Or(match[1], match[2]))
}

// excerpt shortens a line of a log. If `keep` is not nil, the result contains its match.
func excerpt(line string, keep *regexp.Regexp) string {
	var entry struct{ Msg, Error string }
	if keep != nil && json.Unmarshal([]byte(line), &entry) == nil {
		if short := strings.Trim(entry.Msg+": "+entry.Error, ": "); keep.MatchString(short) {
			line = short
		}
	}
	line = secret.Input.Hide(strings.TrimRight(line, " \r")) // a secret that is cut in two could not be recognized later
	runes := []rune(line)
	if len(runes) <= longestLine {
		return line
	}
	if keep != nil {
		if at := keep.FindStringIndex(line); at != nil {
			if end := len([]rune(line[:at[1]])); end > longestLine {
				return "…" + string(runes[end-longestLine:end])
			}
		}
	}
	return string(runes[:longestLine]) + "…"
}
