package baselinechoice

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/values/storename"
)

var baselineNames = []string{"base", "baseline", "before", "control", "old"}

// isPlainlyEarlier reports whether the name of sides[0] shows that it is the baseline, although the rival came first.
// The first key in which the two differ decides, as it does when they are sorted.
func isPlainlyEarlier(keys []string, sides []side, rival side) bool {
	for i, key := range keys {
		if sides[0].values[i] == rival.values[i] {
			continue
		}
		name := func(s side) string { return buildName(key, s.values[i]) }
		own := name(sides[0])
		if isQuantity(key, own) || isQuantity(key, name(rival)) {
			return slices.Contains(baselineNames, own)
		}
		isLower := func(s side) bool { return versionPrecedes(name(s), own) }
		isLowest := versionPrecedes(own, name(rival)) && !slices.ContainsFunc(sides, isLower)
		return slices.Contains(baselineNames, own) || isLowest
	}
	return false
}

// buildName returns a value in lower case, and without the driver of a store such as etcd/old.
func buildName(key, value string) string {
	if key == "store" {
		value = strings.TrimPrefix(value, storename.Driver(value)+"/")
	}
	return strings.ToLower(value)
}

// versionKey matches a key with the word "version", such as label.app_version or label.appVersion, but not label.conversion.
var versionKey = regexp.MustCompile(`((^|[^a-zA-Z])(?i:version)|[a-z]Version)([^a-z]|$)`)

// isQuantity reports whether a value is a number that is no version, such as a thread count or a pull request.
// Stores and labels often name builds, so in them only a whole number is a quantity.
func isQuantity(key, value string) bool {
	_, err := strconv.ParseFloat(value, 64)
	if err != nil || versionKey.MatchString(key) {
		return false
	}
	namesBuilds := key == "store" || strings.HasPrefix(key, selection.LabelPrefix)
	return !namesBuilds || !strings.Contains(value, ".")
}

var versionPattern = regexp.MustCompile(`^([a-z][a-z _-]*[ _-])?v?(\d+(?:\.\d+)*)(?:[-.~]?(dev|alpha|beta|pre|rc)[-.]?(\d*))?([-+ ,].*)?$`)

// stages lists the stages of a version in their order. The release itself has no name.
var stages = []string{"dev", "alpha", "beta", "pre", "rc", ""}

type version struct {
	product string
	numbers []int // without trailing zeros, so that 2.0 equals 2.0.0
	stage   []int // the index in stages, and its number if it has one
}

func parseVersion(text string) (v version, ok bool) {
	parts := versionPattern.FindStringSubmatch(text)
	if parts == nil {
		return v, false
	}
	v.product = parts[1]
	hasOtherText := v.product != "" || parts[5] != ""
	if hasOtherText && !strings.Contains(parts[2], ".") { // such as pr-123
		return v, false
	}
	for digits := range strings.SplitSeq(parts[2], ".") {
		n, err := strconv.Atoi(digits)
		if err != nil {
			return v, false
		}
		v.numbers = append(v.numbers, n)
	}
	for len(v.numbers) > 0 && v.numbers[len(v.numbers)-1] == 0 {
		v.numbers = v.numbers[:len(v.numbers)-1]
	}
	v.stage = []int{slices.Index(stages, parts[3])}
	if n, err := strconv.Atoi(parts[4]); err == nil {
		v.stage = append(v.stage, n)
	}
	return v, true
}

// versionPrecedes reports whether a and b are versions of one product, and a is the lower.
func versionPrecedes(a, b string) bool {
	x, okX := parseVersion(a)
	y, okY := parseVersion(b)
	if !okX || !okY || x.product != y.product {
		return false
	}
	if order := slices.Compare(x.numbers, y.numbers); order != 0 {
		return order < 0
	}
	return slices.Compare(x.stage, y.stage) < 0
}
