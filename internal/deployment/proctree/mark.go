package proctree

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
)

// markDescriptor is the descriptor at which a root gets [Mark.File], the first of exec.Cmd.ExtraFiles.
const markDescriptor = 3

// Mark is a random decimal number that the processes of a tree inherit in two ways. The
// environment would not do, because servers clear or overwrite it.
//
// One way is the soft limit of file locks (RLIMIT_LOCKS), which Linux does not enforce and every
// user can read. It can be set only once the root is running, and su may reset it. The other is an
// open file with the mark as its name, which the root has from the start, but which a daemon may close.
type Mark string

// NewMark returns a mark that no other tree has.
func NewMark() Mark {
	const least = 1 << 62 // all marks have the same length, so none contains another
	return Mark(strconv.FormatUint(least+rand.Uint64N(least-1), 10))
}

func (m Mark) isOn(id int) bool {
	file, _ := os.Readlink(fmt.Sprintf("/proc/%d/fd/%d", id, markDescriptor)) // it may be closed or hidden
	return strings.HasPrefix(file, "/memfd:"+m.fileName()) || m.isLimitOf(id)
}

func (m Mark) fileName() string { return "benchctl-mark-" + string(m) }

func (m Mark) isLimitOf(id int) bool { return bytes.Contains(readFile(id, "limits"), []byte(m)) }

// applyTo marks a member that has not inherited the limit, so that its orphans can be found.
func (m Mark) applyTo(p process) {
	if m != "" && !m.isLimitOf(p.id) && p.exists() {
		m.apply(p.id)
	}
}
