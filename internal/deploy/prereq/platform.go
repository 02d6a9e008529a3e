package prereq

import (
	"cmp"
	"fmt"
	"regexp"
	"runtime"
	"strings"
)

// This file names the builds of a program for other operating systems and
// architectures. A platform is written as GOOS-GOARCH, such as linux-arm64.

// LocalPlatform is the platform of this process.
const LocalPlatform = runtime.GOOS + "-" + runtime.GOARCH

// architectures maps uname's machine names to GOARCH values, where they differ.
var architectures = map[string]string{
	"x86_64":      "amd64",
	"aarch64":     "arm64",
	"i686":        "386",
	"armv7l":      "arm",
	"loongarch64": "loong64",
}

// PlatformFromUname returns the platform for the output of `uname -s` and `uname -m`.
func PlatformFromUname(system, machine string) string {
	return strings.ToLower(system) + "-" + cmp.Or(architectures[machine], machine)
}

// IsLocalPlatform reports whether a platform runs this machine's programs. The empty platform counts as local.
func IsLocalPlatform(platform string) bool { return platform == "" || platform == LocalPlatform }

// PlatformFileName returns the name of a program's build for a platform.
func PlatformFileName(program, platform string) string {
	if IsLocalPlatform(platform) {
		return program
	}
	return program + "-" + platform
}

var suffix = regexp.MustCompile(`^(.+)-((?:linux|darwin|freebsd|netbsd|openbsd)-(?:amd64|arm64|386|arm|loong64|ppc64|ppc64le|riscv64|s390x))$`)

// SplitPlatform is the inverse of [PlatformFileName]. The platform is empty if the name has none.
func SplitPlatform(name string) (program, platform string) {
	match := suffix.FindStringSubmatch(name)
	if match == nil {
		return name, ""
	}
	return match[1], match[2]
}

// BuildCommand returns the command that builds programs for a platform, in the source tree of
// benchctl or of a generated plugin.
func BuildCommand(platform string) string {
	if IsLocalPlatform(platform) {
		return "make build"
	}
	return "make cross PLATFORM=" + platform
}

// BuildNotFound returns the error for a program that has no build for a platform.
func BuildNotFound(program, platform string) error {
	return fmt.Errorf("%s not found: build it with `%s` in its source tree, and put it in benchctl's directory or on PATH",
		PlatformFileName(program, platform), BuildCommand(platform))
}

// StaticRemedy is the remedy for a program whose libraries a host lacks.
const StaticRemedy = "link it statically, with `make build` or `CGO_ENABLED=0 go build`"

var loaderError = regexp.MustCompile("version `\\S+' not found|error while loading shared libraries: [^:\\s]+|its dynamic loader \\S+ is missing")

// MissingLibrary returns the part of a failed program's output or error that names a missing
// library, or "".
func MissingLibrary(output string) string { return loaderError.FindString(output) }
