package driver

import (
	"fmt"
	"maps"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/benchctl/benchctl/internal/text/usererr"
)

// OptionType is the type of an option's value.
type OptionType string

// The types of options.
const (
	String   OptionType = "string"
	Int      OptionType = "int"
	Bool     OptionType = "bool"
	Duration OptionType = "duration"
	Path     OptionType = "path"    // path of a file or directory
	Program  OptionType = "program" // path of a program, or its name on PATH
)

// Option is a setting of a driver, which is given as store.name=value.
//
// A name that ends in ".*", such as "flag.*", declares a family of options that the user
// names, such as flag.snapshot-count. A family has no default: see [Setup.Family].
type Option struct {
	Name    string     `json:"name"`
	Type    OptionType `json:"type"`
	Default string     `json:"default"`
	// Defaults maps a minimum node count to a value that overrides Default. With {3: "1",
	// 5: "2"}, the default is "1" for three or four nodes and "2" for five or more.
	// Smaller clusters use Default.
	Defaults map[int]string `json:"defaults,omitempty"`
	Allowed  []string       `json:"allowed,omitempty"` // empty: any value of the type
	Help     string         `json:"help"`
	// BulkDefault, if it is not empty, is the default for a deployed cluster whose setup has
	// [Setup.Bulk] set, or whose workload has the field `large-data`.
	BulkDefault string `json:"bulk_default,omitempty"`
}

// OptionsOn returns a copy of options with the defaults for the given node count.
func OptionsOn(nodes int, options []Option) []Option {
	options = slices.Clone(options)
	for i, o := range options {
		from := 0
		for n, value := range o.Defaults {
			if from < n && n <= nodes {
				options[i].Default, from = value, n
			}
		}
		options[i].Defaults = nil
	}
	return options
}

// FillOptions validates the given option values and returns a value for every option,
// using defaults for the rest. It makes paths absolute, so that they do not depend on the
// working directory.
func FillOptions(store string, options []Option, given map[string]string) (map[string]string, error) {
	filled := make(map[string]string, len(options))
	names := make([]string, 0, len(options))
	for _, o := range options {
		names = append(names, o.Name)
		if strings.HasSuffix(o.Name, ".*") {
			continue
		}
		filled[o.Name] = o.Default
		value, ok := given[o.Name]
		if !ok {
			continue
		}
		if o.Type == Int {
			value = expandCount(value)
		}
		if err := o.check(value); err != nil {
			return nil, fmt.Errorf("option %s.%s: %w", store, o.Name, err)
		}
		var err error
		if filled[o.Name], err = o.resolve(value); err != nil {
			return nil, fmt.Errorf("option %s.%s: %w", store, o.Name, err)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		family := slices.IndexFunc(options, func(o Option) bool { _, ok := member(o.Name, name); return ok })
		emptyMember := family >= 0 && given[name] == "" // it counts as not given
		if _, ok := filled[name]; ok || emptyMember {
			continue
		}
		if family < 0 {
			meant := usererr.DidYouMeanSetting(name, names)
			own := optionInHelp(name, options)
			if own != "" {
				meant = " (did you mean " + own + "?)"
			}
			return nil, fmt.Errorf("store %s has no option %q%s; it has %s: see `benchctl plugin describe %s`",
				store, name, meant, strings.Join(names, ", "), store)
		}
		var err error
		if filled[name], err = options[family].resolveMember(name, given[name]); err != nil {
			return nil, fmt.Errorf("option %s.%s: %w", store, name, err)
		}
	}
	return filled, nil
}

// ownName matches a store's own camel-case name for a setting, such as tickTime, in the help of an option.
// If the name is an example of a family of options, the first group is that family's prefix.
var ownName = regexp.MustCompile(`\b([a-z]+\.)?([A-Za-z][a-z]+(?:[A-Z][a-z]+)+)\b`)

// optionInHelp returns the option whose help mentions `name`, or "". It ignores case, hyphens and underscores in `name`.
func optionInHelp(name string, options []Option) string {
	name = strings.NewReplacer("-", "", "_", "").Replace(name)
	for _, o := range options {
		for _, match := range ownName.FindAllStringSubmatch(o.Help, -1) {
			switch {
			case !strings.EqualFold(match[2], name):
			case match[1]+"*" == o.Name:
				return match[0]
			default:
				return o.Name
			}
		}
	}
	return ""
}

// expandCount writes out a whole number of thousands or millions, such as 100k. It returns other
// text unchanged.
func expandCount(text string) string {
	suffix := strings.TrimLeft(text, "0123456789")
	zeros, known := map[string]string{"k": "000", "K": "000", "M": "000000"}[suffix]
	if !known || suffix == text {
		return text
	}
	return strings.TrimSuffix(text, suffix) + zeros
}

// member returns an option's name within a family, and whether it belongs to the family.
func member(family, option string) (string, bool) {
	prefix, ok := strings.CutSuffix(family, ".*")
	if !ok {
		return "", false
	}
	return strings.CutPrefix(option, prefix+".")
}

var memberPattern = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]*$`)

// resolveMember validates and resolves an option of the family o. Drivers put these names
// and values into command lines and configuration files.
func (o Option) resolveMember(option, value string) (string, error) {
	if name, _ := member(o.Name, option); !memberPattern.MatchString(name) {
		return "", fmt.Errorf("invalid name %q: use letters, digits, dots, hyphens and underscores, without leading hyphens", name)
	}
	if !utf8.ValidString(value) || strings.ContainsFunc(value, unicode.IsControl) {
		return "", fmt.Errorf("invalid value %q: want one line of text", value)
	}
	if err := o.check(value); err != nil {
		return "", err
	}
	return o.resolve(value)
}

// forms describes the valid values of each type, for error messages.
var forms = map[OptionType]string{Int: "a whole number", Bool: "true or false", Duration: "a duration such as 500ms or 5s"}

func (o Option) check(value string) error {
	var err error
	switch o.Type {
	case String, Path, Program:
	case Int:
		if value != "" || o.Default != "" { // an option without a default is 0 unless the user sets it
			_, err = strconv.Atoi(value)
		}
	case Bool:
		if value != "" || o.Default != "" { // a boolean option without a default is off unless the user sets it
			_, err = strconv.ParseBool(value)
		}
	case Duration:
		_, err = time.ParseDuration(value)
	default:
		return fmt.Errorf("unknown type %q: want string, int, bool, duration, path or program", o.Type)
	}
	if err != nil {
		return fmt.Errorf("invalid %s %q: want %s", o.Type, value, forms[o.Type])
	}
	if len(o.Allowed) > 0 && !slices.Contains(o.Allowed, value) {
		return fmt.Errorf("invalid value %q: want one of %v", value, o.Allowed)
	}
	return nil
}

// resolve makes a path absolute, and looks up a bare program name on PATH.
func (o Option) resolve(value string) (string, error) {
	switch {
	case value == "" || o.Type != Path && o.Type != Program:
		return value, nil
	case strings.ContainsRune(value, 0) || !utf8.ValidString(value):
		return "", fmt.Errorf("path %q is not valid UTF-8", value)
	case o.Type == Program && filepath.Base(value) == value:
		found, err := exec.LookPath(value)
		if err != nil {
			return "", fmt.Errorf("program %s not found on PATH: give its path, such as ./%s", value, value)
		}
		value = found
	}
	return filepath.Abs(value)
}

// The accessors below ignore parse errors, because FillOptions has validated the values.

// Option returns an option's text.
func (s Setup) Option(name string) string { return s.Options[name] }

// Family returns the options of a family such as "flag.*", by their names within the family.
// An option with an empty value counts as not given, so that a sweep can include the default.
func (s Setup) Family(family string) map[string]string {
	members := map[string]string{}
	for option, value := range s.Options {
		if name, ok := member(family, option); ok && value != "" {
			members[name] = value
		}
	}
	return members
}

// Bool returns the value of an option of type bool.
func (s Setup) Bool(name string) bool {
	v, _ := strconv.ParseBool(s.Options[name])
	return v
}

// Int returns the value of an option of type int.
func (s Setup) Int(name string) int {
	v, _ := strconv.Atoi(s.Options[name])
	return v
}

// Duration returns the value of an option of type duration.
func (s Setup) Duration(name string) time.Duration {
	v, _ := time.ParseDuration(s.Options[name])
	return v
}

var namePattern = regexp.MustCompile(`^[a-z][a-z0-9-]*$`)

// Check validates the driver's name, session type, option defaults and secret settings.
func (i Info) Check() error {
	if !namePattern.MatchString(i.Name) {
		return fmt.Errorf("invalid driver name %q: use lower-case letters, digits and hyphens, starting with a letter", i.Name)
	}
	if i.Session == nil {
		return fmt.Errorf("driver %s: Info.Session is nil: set it to a nil pointer of the session's type, so that its capabilities are known", i.Name)
	}
	for _, o := range i.Options {
		for _, value := range append(slices.Collect(maps.Values(o.Defaults)), o.Default) {
			if err := o.check(value); err != nil {
				return fmt.Errorf("driver %s: default of option %s: %w", i.Name, o.Name, err)
			}
		}
	}
	for _, name := range i.Secrets {
		if !i.hasSetting(name) { // a typo would leave the secret unmasked
			return fmt.Errorf("driver %s: Info.Secrets names %q: want one of its options, a member of a family of options, or env.NAME", i.Name, name)
		}
	}
	return nil
}

// hasSetting reports whether an entry of Secrets can match a setting.
func (i Info) hasSetting(pattern string) bool {
	return strings.HasPrefix(pattern, "env.") || slices.ContainsFunc(i.Options, func(o Option) bool {
		_, inFamily := member(o.Name, pattern)
		matches, _ := path.Match(pattern, o.Name) // an invalid pattern matches nothing
		return inFamily || matches
	})
}
