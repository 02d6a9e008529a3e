package nextcommand

import (
	"crypto/sha256"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/loadgen/adapter"
)

// The flags of `run` that a fingerprint treats specially. Any other flag counts with its value.
var (
	// switches take no value from the next word.
	switches = []string{"paired", "fair", "fail-on-inconclusive", "keep-data", "reuse-clusters", "trust-plan", "allow-changed-plugin", "locked", "dry-run",
		"server-metrics", "json", "notes", "thorough", "serve", "verbose", "v", "help", "h"}
	// incidental flags do not choose what is measured.
	incidental = []string{"label", "seed", "archive", "report", "plot", "preset", "json", "notes", "serve", "verbose", "v", "dry-run", "locked",
		"data-dir", "keep-data", "key-prefix", "allow", "storage-limit", "free-space", "connection-limit",
		"kube-context", "kube-namespace", "kube-image", "kube-patch", "kube-patience"}
	// settings count with their keys alone, because their values name builds or are masked secrets.
	settings = []string{"option", "env"}
	// shortParams are the parameters that also have a flag: --duration is short for --param duration.
	shortParams = []string{"duration", "rate", "warmup"}
	// places count without their values, because a job may rent other machines every night.
	places = []string{"endpoints", "hosts", "node-hosts"}
)

// Fingerprint identifies the job of a command line of `run` or `suite run`: it omits the parts that may
// change from night to night. It returns "" for any other command. docs/reference/behaviour.md has the rule.
func Fingerprint(command string) string {
	return fingerprint(splitCommand(command))
}

// FingerprintWithoutOptions is like [Fingerprint], but is equal for commands that differ in --option or --fair.
func FingerprintWithoutOptions(command string) string {
	arguments, flags := splitCommand(command)
	setsOptions := func(part string) bool { return strings.HasPrefix(part, "option ") || strings.HasPrefix(part, "fair ") }
	return fingerprint(arguments, slices.DeleteFunc(flags, setsOptions))
}

func fingerprint(arguments, flags []string) string {
	subject := subjectOf(arguments)
	if subject == nil {
		return ""
	}
	slices.Sort(flags)
	return fmt.Sprintf("%.8x", sha256.Sum256(fmt.Appendf(nil, "%q %q", subject, slices.Compact(flags))))
}

// unquoter makes different quotings of a word equal.
var unquoter = strings.NewReplacer("$'", "", "'", "", `"`, "", `\`, "")

// commandPart is an argument, or a flag with its value.
type commandPart struct {
	flag, value string   // without quotes; an argument has no flag
	words       []string // as they were written
}

// partsOf returns what follows the program's name in a command line.
func partsOf(command string) (parts []commandPart) {
	words := wordsOf(command)
	hasFlags := true
	for i := 1; i < len(words); i++ {
		first := i
		word := unquoter.Replace(words[i])
		if hasFlags && word == "--" {
			hasFlags = false
			continue
		}
		if !hasFlags || !strings.HasPrefix(word, "-") {
			parts = append(parts, commandPart{value: word, words: words[i : i+1]})
			continue
		}
		name, value, joined := strings.Cut(strings.TrimLeft(word, "-"), "=")
		switch {
		case joined:
		case slices.Contains(switches, name):
			value = "true"
		case i+1 < len(words):
			i++
			value = unquoter.Replace(words[i])
		}
		parts = append(parts, commandPart{name, value, words[first : i+1]})
	}
	return parts
}

// splitCommand returns the arguments after the program's name, and the parts of the flags that count.
func splitCommand(command string) (arguments, flags []string) {
	for _, p := range partsOf(command) {
		if p.flag == "" {
			arguments = append(arguments, p.value)
		} else {
			flags = append(flags, flagParts(p.flag, p.value)...)
		}
	}
	return arguments, flags
}

// flagParts returns a flag in a form that does not depend on how it was written.
func flagParts(name, value string) (parts []string) {
	switch {
	case slices.Contains(incidental, name):
		return nil
	case slices.Contains(places, name):
		return []string{name}
	case slices.Contains(settings, name):
		key, _, _ := strings.Cut(value, "=")
		_, option, _ := strings.Cut(key, ".")
		if name == "option" && option == adapter.Option {
			return nil // it only adds results
		}
		return []string{name + " " + key}
	case name == "param":
		name, value, _ = strings.Cut(value, "=")
		if !slices.Contains(shortParams, name) {
			name = "param " + name
		}
	}
	for item := range strings.SplitSeq(value, ",") {
		parts = append(parts, name+" "+item)
	}
	return parts
}

// subjectOf returns the names of the suite and of the workload or file that a command runs, or nil.
func subjectOf(arguments []string) []string {
	switch {
	case slices.Equal(arguments, []string{"run"}):
		return []string{"run", DefaultWorkload}
	case len(arguments) == 2 && arguments[0] == "run":
		return []string{"run", bareName(arguments[1])}
	case len(arguments) < 3 || arguments[0] != "suite" || arguments[1] != "run":
		return nil
	case len(arguments) == 4:
		return []string{"suite", bareName(arguments[2]), bareName(arguments[3])}
	}
	return []string{"suite", bareName(arguments[2])} // any further arguments are binaries
}

// bareName returns a name without its version, or a file's name without its directory.
func bareName(ref string) string {
	name, version, _ := strings.Cut(path.Base(ref), "@")
	if strings.Trim(version, "0123456789") != "" {
		return path.Base(ref)
	}
	return name
}
