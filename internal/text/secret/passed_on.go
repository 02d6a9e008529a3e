package secret

import (
	"regexp"
	"strings"
)

var fingerprintedPattern = regexp.MustCompile(`^` + regexp.QuoteMeta(Mask) + fingerprintPattern.String())

// Variable returns the form in which a variable is archived if the user has passed it on without typing its
// value. That form is a fingerprint, which keeps series apart. Secrets have no part in it, because a
// fingerprint lets its reader confirm a guess.
func Variable(name, value string) string {
	if value == "" || IsFingerprint(value) {
		return value
	}
	if _, isSecret := start(name, value); isSecret || value == Mask {
		return Mask
	}
	return Mask + fingerprint("variable "+name, Value(name, value))
}

// IsFingerprint reports whether a value is a fingerprint from [Variable].
func IsFingerprint(value string) bool {
	return strings.HasPrefix(value, Mask) && fingerprintedPattern.MatchString(value)
}

// PassOn makes [Set.Value] mask the named variables as [Variable] does.
func (s *Set) PassOn(names ...string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.passedOn == nil {
		s.passedOn = map[string]bool{}
	}
	for _, name := range names {
		s.passedOn[name] = true
	}
}

func (s *Set) passesOn(name string) bool {
	if s == nil {
		return false
	}
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.passedOn[name]
}

// rememberPassedOn remembers a value that may or may not be a secret. One that consists of words may
// also be the name of a workload or a path, so [Set.HideExact] keeps it.
func (s *Set) rememberPassedOn(name, value string) {
	s.rememberAs(name+"=", value, isDescriptive(value))
	for line := range strings.SplitSeq(value, "\n") { // logs are masked by line
		s.rememberAs("", line, isDescriptive(line))
	}
}

// PassedOn returns the variables that an archived command has passed on with `--env NAME`.
func PassedOn(command string) (names []string) {
	if !strings.Contains(command, EnvFlag) {
		return nil
	}
	previous := ""
	for _, word := range shellWord.FindAllString(command, -1) {
		arg := shellQuoted.ReplaceAllStringFunc(word, unquote)
		name, joined := strings.CutPrefix(arg, EnvFlag+"=")
		if (joined || previous == EnvFlag) && !strings.Contains(name, "=") {
			names = append(names, name)
		}
		previous = arg
	}
	return names
}
