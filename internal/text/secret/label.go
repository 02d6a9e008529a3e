package secret

import (
	"crypto/pbkdf2"
	"crypto/sha256"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

var (
	fingerprintPattern = regexp.MustCompile(`#[0-9a-f]{12}$`)
	// termPattern matches a word, a quantity, or a technical term such as oauth2 or AES256GCM.
	termPattern  = regexp.MustCompile(`^(\pL?(\p{Ll}{1,15}|\p{Lu}{1,15})|\p{Lo}{1,8}|(?i:\d{1,9}[a-z]{0,3}|([a-z]{1,5}|x?chacha)\d{1,4}[a-z]{0,3}))$`)
	countPattern = regexp.MustCompile(`^\d{1,4}$`)
	// These names often describe a benchmark, as in pass=cold or secrets=1000.
	topics = strings.Fields("auth authorization encrypt secrets passwords")
)

// Label returns the value of a label with its secrets masked. Labels identify series, so a
// masked value ends in a fingerprint of the original, which is the same in every archive.
func Label(name, value string) string { return (*Set)(nil).Label(name, value) }

// Label is like the function [Label], and remembers the secrets.
func (s *Set) Label(name, value string) string {
	masked := s.maskLabel(name, value)
	if masked == value {
		return value
	}
	return masked + fingerprint("label "+name, value)
}

// fingerprint returns the suffix that identifies a masked value. Archives store it, so it must never change.
func fingerprint(setting, value string) string {
	// The iterations slow down guessing.
	const iterations = 2048
	digest, _ := pbkdf2.Key(sha256.New, value, []byte("benchctl masked "+setting), iterations, sha256.Size) // the parameters are valid
	return fmt.Sprintf("#%x", digest[:6])
}

// Labels is like [Set.Values] for labels.
func (s *Set) Labels(labels map[string]string) map[string]string { return replaced(labels, s.Label) }

// GroupName masks the labels in the name of a group of runs, which lists the group's values of
// the selection keys, separated by commas. The result is safe to show only if a group has that name.
func GroupName(keys []string, name string) string {
	values := strings.SplitN(name, ",", max(len(keys), 1))
	for i, key := range keys {
		if label, ok := strings.CutPrefix(key, "label."); ok && i < len(values) {
			values[i] = Label(label, values[i])
		}
	}
	return strings.Join(values, ",")
}

// UnknownGroupName masks a name that no group has. A value may contain commas or be missing, so
// any part of such a name may be the value of any label.
func UnknownGroupName(keys []string, name string) string {
	parts := append(strings.Split(name, ","), name)
	for _, key := range keys {
		label, isLabel := strings.CutPrefix(key, "label.")
		if isLabel && slices.ContainsFunc(parts, func(part string) bool { return (*Set)(nil).maskLabel(label, part) != part }) {
			return Mask
		}
	}
	return name
}

// LabelNotices returns a notice for each label that will be masked.
func LabelNotices(labels map[string]string) (notices []string) {
	for _, name := range slices.Sorted(maps.Keys(labels)) {
		if (*Set)(nil).maskLabel(name, labels[name]) != labels[name] {
			notice := fmt.Sprintf("label %q seems to hold a secret, so it is archived as %s with a fingerprint that keeps different values apart", name, Mask)
			notices = append(notices, notice)
		}
	}
	return notices
}

// maskLabel masks a label without adding a fingerprint, for texts that only quote the label.
func (s *Set) maskLabel(name, value string) string {
	if strings.Contains(value, Mask) && fingerprintPattern.MatchString(value) {
		return value
	}
	return s.valueBy(labelStart, name, value)
}

// labelStart is the [rule] for labels and workload parameters. No server needs a password from
// them, so it asks for more evidence than [start] does. It ignores the drivers' declarations, because
// a label must be masked in the same way in every experiment.
func labelStart(name, value string) (offset int, ok bool) {
	offset, ok = kindByWords(name).start(name, value)
	switch {
	case !ok, slices.Contains(methods, strings.ToLower(value)):
		return 0, false
	case namesCredential(name):
		return offset, kindByWords(name) == password || !countPattern.MatchString(value)
	}
	return offset, !isDescriptive(value)
}

// namesCredential distinguishes the name of a credential, such as deploy-token, from a name
// that is merely about credentials, such as token-bucket or auth.
func namesCredential(name string) bool {
	words := wordPattern.FindAllString(name, -1)
	last := strings.ToLower(words[len(words)-1])
	switch {
	case slices.Contains(topics, last):
		return false
	case last == "pass":
		return len(words) > 1
	}
	return meansPassword(last) || strings.HasSuffix(last, "token") || slices.Contains([]kind{key, credentials, confidential}, kindByWords(name))
}

// isDescriptive reports whether a value is a few words or numbers, unlike a generated secret.
func isDescriptive(value string) bool {
	const longest = 48
	terms := strings.FieldsFunc(value, func(r rune) bool { return strings.ContainsRune("-_.,+/% ", r) })
	return len(value) <= longest && !slices.ContainsFunc(terms, func(term string) bool { return !termPattern.MatchString(term) })
}
