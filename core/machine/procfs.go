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

// mount is an entry of /proc/self/mountinfo.
type mount struct {
	device  string // major:minor
	root    string // path within the filesystem that is mounted
	point   string
	kind    string
	options string // superblock options
}

func (s system) mounts() (mounts []mount) {
	for line := range strings.Lines(s.read("proc/self/mountinfo")) {
		front, back, _ := strings.Cut(line, " - ")
		left, right := strings.Fields(front), strings.Fields(back)
		if len(left) < 5 || len(right) < 1 {
			continue
		}
		mounts = append(mounts, mount{
			device: left[2], root: plain(left[3]), point: plain(left[4]),
			kind: right[0], options: right[len(right)-1],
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
