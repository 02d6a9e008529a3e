package machine

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// system is the directory that contains proc and sys: "/", or a fixture in tests. Missing
// files read as empty.
type system string

const here system = "/"

func (s system) read(path ...string) string {
	text, err := os.ReadFile(filepath.Join(append([]string{string(s)}, path...)...))
	if err != nil {
		return ""
	}
	return string(text)
}

// Mount is an entry of /proc/self/mountinfo.
type Mount struct {
	Device  string // major:minor
	Root    string // path within the filesystem that is mounted
	Point   string
	Kind    string
	Options string // superblock options
}

func (s system) mounts() []Mount { return ParseMounts(s.read("proc/self/mountinfo")) }

// ParseMounts parses the text of /proc/self/mountinfo, and skips incomplete lines.
func ParseMounts(text string) (mounts []Mount) {
	for line := range strings.Lines(text) {
		front, back, _ := strings.Cut(line, " - ")
		left, right := strings.Fields(front), strings.Fields(back)
		if len(left) < 5 || len(right) < 1 {
			continue
		}
		mounts = append(mounts, Mount{
			Device: left[2], Root: plain(left[3]), Point: plain(left[4]),
			Kind: right[0], Options: right[len(right)-1],
		})
	}
	return mounts
}

// plain undoes mountinfo's octal escapes.
func plain(field string) string {
	return strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`).Replace(field)
}

// number parses the first field of text as a number.
func number(text string) (n float64, ok bool) {
	fields := strings.Fields(text)
	if len(fields) == 0 {
		return 0, false
	}
	n, err := strconv.ParseFloat(fields[0], 64)
	return n, err == nil
}

// entry returns the value for name in a text made of "name value" lines.
func entry(text, name string) (n float64, ok bool) {
	for line := range strings.Lines(text) {
		if value, found := strings.CutPrefix(line, name+" "); found {
			return number(value)
		}
	}
	return 0, false
}
