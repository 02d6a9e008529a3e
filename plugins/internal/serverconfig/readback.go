package serverconfig

import (
	"encoding/json"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

var (
	separators = strings.NewReplacer(".", "", "_", "", "-", "")
	booleans   = map[string]string{"yes": "true", "true": "true", "no": "false", "false": "false"}
	switches   = map[string]string{"on": "true", "off": "false"} // these may also be members of a longer list
	word       = regexp.MustCompile(`^[a-z][a-z-]*$`)
	// quantity has no sign, because a negative value asks for the server's default.
	quantity = regexp.MustCompile(`^([0-9]+(?:\.[0-9]+)?(?:e\+?[0-9]+)?)(|b|[kmgt](?:b|ib?)?)$`)
	units    = map[string]float64{"": 1, "b": 1, "k": 1e3, "m": 1e6, "g": 1e9, "t": 1e12, "kb": 1 << 10, "mb": 1 << 20, "gb": 1 << 30, "tb": 1 << 40}
	binary   = strings.NewReplacer("ib", "b", "i", "b")
)

// Ignored returns the options whose value in a server's report differs from the user's, each with the reported value.
// Names match regardless of case and separators. `renames` has old and new strings, as for strings.NewReplacer,
// that turn a key into the server's name for it.
func (f Family) Ignored(setup driver.Setup, report map[string]string, renames ...string) map[string]string {
	ignored := map[string]string{}
	for key, given := range setup.Family(f.Option) {
		wanted := separators.Replace(strings.NewReplacer(renames...).Replace(key))
		for name, effective := range report {
			if strings.EqualFold(separators.Replace(name), wanted) && differs(given, effective) {
				ignored[strings.TrimSuffix(f.Option, "*")+key] = effective
			}
		}
	}
	return ignored
}

// differs compares two numbers, two booleans or two words. It returns false for other values, which a server may have respelled.
func differs(given, effective string) bool {
	given = strings.ToLower(strings.Trim(given, `"' `))
	effective = strings.ToLower(effective)
	asked, used := readings(given), readings(effective)
	switch {
	case asked != nil && used != nil:
		tolerance := 1e-12 // of floating-point arithmetic
		if strings.Contains(given, ".") {
			tolerance = roundingOfFractions
		}
		return !slices.ContainsFunc(asked, func(n float64) bool { return sameQuantity(n, used[0], tolerance) })
	case switches[effective] != "" && switches[effective] == booleans[given]:
		return false
	case booleans[given] != "" && booleans[effective] != "":
		return booleans[given] != booleans[effective]
	case booleans[effective] != "", effective == "hidden": // an alias, or a secret
		return false
	}
	return word.MatchString(given) && word.MatchString(effective) && given != effective
}

// roundingOfFractions is the relative error that a value such as 1.1GB may have after a server has rounded it to its own unit.
const roundingOfFractions = 1e-3

// sameQuantity compares two readings. Either may be seconds without a unit, while the other is in nanoseconds.
func sameQuantity(a, b, tolerance float64) bool {
	low, high := min(a, b), max(a, b)
	return high-low <= tolerance*high || math.Abs(high-low*float64(time.Second)) <= tolerance*high
}

// readings returns the numbers that a value may stand for, in nanoseconds or bytes. 2m is two minutes or two million.
func readings(value string) (numbers []float64) {
	duration, err := time.ParseDuration(value)
	if err == nil && duration >= 0 {
		numbers = append(numbers, float64(duration))
	}
	if match := quantity.FindStringSubmatch(value); match != nil {
		n, _ := strconv.ParseFloat(match[1], 64) // the pattern admits only numbers
		numbers = append(numbers, n*units[binary.Replace(match[2])])
	}
	return numbers
}

// Flatten returns the values in a JSON object by their paths, such as limits.max_payload.
func Flatten(document json.RawMessage) map[string]string {
	var members map[string]json.RawMessage
	_ = json.Unmarshal(document, &members) // any other value has no members
	values := map[string]string{}
	for name, member := range members {
		values[name] = strings.Trim(string(member), `"`)
		for path, value := range Flatten(member) {
			values[name+"."+path] = value
		}
	}
	return values
}
