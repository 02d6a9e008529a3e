// Package buildinfo reports the version and the commit that the binary was built from.
package buildinfo

import (
	"runtime/debug"
	"strings"

	"golang.org/x/mod/module"
)

// The linker sets these variables, using the flags that .ci/ldflags prints.
var (
	linkedVersion string
	linkedCommit  string // ends in "+dirty" if the checkout had uncommitted changes
)

// Build identifies the source of a binary.
type Build struct {
	Version  string // empty if none was recorded
	Commit   string // the full hash, 12 digits if taken from a pseudo-version, or empty if unknown
	Modified bool   // the checkout had uncommitted changes
}

// Read returns the Build of the running binary.
func Read() Build {
	b := Build{Version: linkedVersion}
	settings := map[string]string{}
	if info, ok := debug.ReadBuildInfo(); ok {
		if b.Version == "" && info.Main.Version != "(devel)" {
			b.Version = info.Main.Version
		}
		for _, s := range info.Settings {
			settings[s.Key] = s.Value
		}
	}
	switch {
	case linkedCommit != "":
		b.Commit, b.Modified = strings.CutSuffix(linkedCommit, "+dirty")
	case !strings.HasPrefix(archivedCommit, "$"):
		// Prefer this commit to the revision that Go recorded. Go records the wrong
		// repository if the source archive was unpacked inside another checkout.
		b.Commit = archivedCommit
	case settings["vcs.revision"] != "":
		b.Commit, b.Modified = settings["vcs.revision"], settings["vcs.modified"] == "true"
	default:
		b.Commit, _ = module.PseudoVersionRev(b.Version) // empty unless the version is a pseudo-version
	}
	return b
}

// DescribeCommit returns the abbreviated commit, or the reason why it is unknown.
func (b Build) DescribeCommit() string {
	switch {
	case b.Commit == "" && b.Version != "":
		return "unknown (the build recorded only the version " + b.Version + ")"
	case b.Commit == "":
		return "unknown (built without version control information; use `make build` in a git checkout)"
	}
	short := b.Commit[:min(len(b.Commit), 12)]
	if b.Modified {
		return short + " (with uncommitted changes)"
	}
	return short
}
