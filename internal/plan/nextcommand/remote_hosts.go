package nextcommand

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/dimension"
)

// OnRemoteHosts returns a command line that runs the same experiment with its nodes on n hosts and its
// load on another. The names are placeholders. It omits the flags for emulated hardware, which need
// local nodes. It returns "" if the command did not start an experiment.
func OnRemoteHosts(command string, n int) string {
	words := wordsOf(command)
	if !slices.Contains(words, "run") || slices.Contains(words, "--") {
		return ""
	}
	local := dimension.KeysWhere(func(d *dimension.Dimension) bool { return d.Location || d.Heading == dimension.HardwareHeading })
	local = append(local, "hardware", "data-dir", "hosts")
	hosts := make([]string, n)
	for i := range hosts {
		hosts[i] = fmt.Sprintf("ssh:HOST%d", i+1)
	}
	return withoutFlags(command, local...) + " --node-hosts " + strings.Join(hosts, ",") + " --hosts ssh:LOAD"
}
