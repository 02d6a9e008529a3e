package selection

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/secret"
	"github.com/benchctl/benchctl/internal/workload"
)

// Runs are archived with the normal forms of their settings. This file lets a selection use any
// spelling that a new run accepts.

// hardwareWord selects by the latencies of named hardware, because runs do not record the name.
const hardwareWord = "hardware"

// NormalName returns the name of a group of runs as the runs spell it. The name has a value for each
// key, with commas between them. An empty name stays empty, because it names no group.
func NormalName(keys []string, name string) string {
	values := strings.Split(name, ",")
	if name == "" || len(values) != len(keys) {
		return name
	}
	for i, key := range keys {
		values[i] = normalForm(key, values[i])
	}
	return strings.Join(values, ",")
}

// normalForm returns the likeliest archived form of a value.
func normalForm(key, text string) string {
	if forms := normalForms(key, text); len(forms) > 0 && forms[0] != "" {
		return forms[0]
	}
	return text
}

// normalForms returns the forms in which a value may have been archived, if the key has a normal form.
func normalForms(key, text string) []string {
	if d := dimension.Find(key); d != nil {
		if normal, err := d.Normalize(text); err == nil {
			return []string{normal}
		}
	}
	if key == dimension.SharingKey && text == "" {
		return []string{dimension.NoSharing}
	}
	if name, isParam := strings.CutPrefix(key, ParamPrefix); isParam {
		return workload.CanonicalValues(name, text)
	}
	if n, err := strconv.Atoi(input.ExpandCount(text)); err == nil && slices.Contains(numbers, key) {
		return []string{strconv.Itoa(n)}
	}
	return nil
}

// addAliases gives each value of a term the other archived values that it matches.
func addAliases(key string, values []value) {
	whole := wholeList(key, values)
	for i, v := range values {
		if v.regexp {
			continue
		}
		forms := normalForms(key, v.text)
		if strings.HasPrefix(key, OptionPrefix) { // only the plugin knows whether the option is a number
			forms = append(forms, input.ExpandCount(v.text))
		}
		if name, isVariable := strings.CutPrefix(key, EnvPrefix); isVariable {
			if passedOn := secret.Variable(name, v.text); secret.IsFingerprint(passedOn) {
				forms = append(forms, passedOn)
			}
		}
		if whole != "" {
			forms = append(forms, whole)
		}
		values[i].aliases = slices.DeleteFunc(forms, func(form string) bool { return form == v.text })
	}
}

// checkNumbers rejects a term such as param.size:1,024. Labels and names may have leading zeros.
func checkNumbers(key string, values []value) error {
	isSetting := strings.HasPrefix(key, ParamPrefix) || strings.HasPrefix(key, OptionPrefix) || dimension.Find(key) != nil
	if !isSetting && !slices.Contains(numbers, key) {
		return nil
	}
	texts := make([]string, len(values))
	for i, v := range values {
		if v.plain {
			texts[i], _, _ = strings.Cut(v.text, "..")
		}
	}
	if err := input.CheckList(texts); err != nil {
		return fmt.Errorf("%s: %w", key, err)
	}
	return nil
}

// wholeList returns the value of a run that has all of a term's values together, as a run on several
// hosts does. It returns "" if the key's values are not lists.
func wholeList(key string, values []value) string {
	if len(values) < 2 {
		return ""
	}
	items := moreslices.Map(values, func(v value) string { return v.text })
	d := dimension.Find(key)
	switch {
	case key == "hosts", d != nil && d.Arity == dimension.Joined:
		return strings.Join(items, ",")
	case key == "endpoints":
		slices.Sort(items)
		return strings.Join(items, ",")
	case key == Profile:
		order := []string{string(driver.ProfileCPU), string(driver.ProfileHeap), string(driver.ProfileMutex), string(driver.ProfileBlock)}
		slices.SortFunc(items, func(a, b string) int { return slices.Index(order, a) - slices.Index(order, b) })
		return strings.Join(items, "+")
	}
	return ""
}

// hardwareParts translates the names of hardware into alternatives. A latency of 0 also matches the
// runs that do not emulate it.
func (t *translation) hardwareParts(names []value) (parts []string, _ error) {
	for _, name := range names {
		latencies, err := hardware.Find(name.text)
		if err != nil {
			return nil, err
		}
		var conditions []string
		for _, d := range dimension.All {
			if !d.Preset {
				continue
			}
			t.index(d.Key)
			latency := latencies.Dimensions()[d]
			condition := fmt.Sprintf("%q:%q", d.Key, latency)
			if latency == 0 {
				condition = fmt.Sprintf(`(%s OR %q:"")`, condition, d.Key)
			}
			conditions = append(conditions, condition)
		}
		parts = append(parts, "("+strings.Join(conditions, " AND ")+")")
	}
	return parts, nil
}
