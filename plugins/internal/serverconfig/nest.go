package serverconfig

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

var (
	scalar  = regexp.MustCompile(`^(true|false|-?[0-9]+(\.[0-9]+)?|".*")$`)
	escaper = strings.NewReplacer(`\`, `\\`, `"`, `\"`) // NATS does not know JSON's \u escapes
)

// Literal returns a value as JSON. Numbers, booleans, quoted strings and lists of strings keep their
// type. Any other text becomes a string, so that no value can contain a key.
func Literal(value string) string {
	isList := strings.HasPrefix(value, "[") && json.Unmarshal([]byte(value), new([]string)) == nil
	if isList || scalar.MatchString(value) && json.Valid([]byte(value)) {
		return value
	}
	return `"` + escaper.Replace(value) + `"`
}

// Nest returns the members of a JSON object, without its braces. Each dot in a key opens a nested object.
func Nest(literals map[string]string) string {
	var members []string
	blocks := map[string]map[string]string{}
	for key, literal := range literals {
		parent, child, nested := strings.Cut(key, ".")
		switch {
		case !nested:
			members = append(members, fmt.Sprintf("%q: %s", key, literal))
		case blocks[parent] == nil:
			blocks[parent] = map[string]string{child: literal}
		default:
			blocks[parent][child] = literal
		}
	}
	slices.Sort(members)
	for _, parent := range slices.Sorted(maps.Keys(blocks)) {
		members = append(members, fmt.Sprintf("%q: {\n%s}", parent, Nest(blocks[parent])))
	}
	return strings.Join(members, ",\n") + "\n"
}
