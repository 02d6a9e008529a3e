package nextcommand

import (
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/text/escape"
)

// SettingFlags returns the flags that set a read mode, unless it is empty, and options by STORE.KEY.
func SettingFlags(reads string, options map[string]string) string {
	var flags []string
	if reads != "" {
		flags = append(flags, "--reads "+escape.Shell(reads))
	}
	for _, name := range slices.Sorted(maps.Keys(options)) {
		flags = append(flags, "--option "+escape.Shell(name+"="+strings.ReplaceAll(options[name], ",", `\,`)))
	}
	return strings.Join(flags, " ")
}

// OnlySettings returns the flags that turn fair settings off, followed by [SettingFlags].
func OnlySettings(reads string, options map[string]string) string {
	return strings.TrimSpace("--fair=false " + SettingFlags(reads, options))
}

// WithSettings returns a command line that runs the same experiment with [SettingFlags] in place of
// the flags that they override. It returns "" if the command did not start an experiment.
func WithSettings(command, reads string, options map[string]string) string {
	words := wordsOf(command)
	if !slices.Contains(words, "run") || slices.Contains(words, "--") {
		return ""
	}
	var kept []string
	for i := 0; i < len(words); i++ {
		flag, value, joined := strings.Cut(words[i], "=")
		if !joined && i+1 < len(words) {
			value = words[i+1]
		}
		option, _, _ := strings.Cut(value, "=")
		_, replaced := options[option]
		overridden := flag == "--reads" && reads != "" || flag == "--option" && replaced
		if !overridden {
			kept = append(kept, words[i])
		} else if !joined {
			i++ // skip its value
		}
	}
	return strings.Join(append(kept, SettingFlags(reads, options)), " ")
}
