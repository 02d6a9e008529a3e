package experiment

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/text/secret"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Masked returns a copy of the runs with the secrets in their options, environment and
// endpoints masked, as they are archived. The copy is for display, and cannot be executed.
func Masked(runs []PlannedRun) []PlannedRun {
	runs, cache := slices.Clone(runs), &secret.Cache{Set: secret.Input}
	for i, run := range runs {
		runs[i] = run.masked(cache)
	}
	return runs
}

func (r PlannedRun) masked(cache *secret.Cache) PlannedRun {
	r.Options, r.Env, r.Endpoints = cache.Values(r.Options), cache.Values(r.Env), slices.Clone(r.Endpoints)
	for i, endpoint := range r.Endpoints {
		r.Endpoints[i] = cache.Value("endpoints", endpoint)
	}
	return r
}

// rememberSecrets notes the spec's secrets, so that errors and logs cannot repeat them.
func (s Spec) rememberSecrets() {
	secret.Input.Environment(os.Environ())
	secret.Input.Labels(s.Labels)
	for _, setup := range s.Setups {
		secret.Input.Values(setup.Env)
		for _, options := range setup.Options {
			for name, values := range options {
				for _, value := range values {
					secret.Input.Value(name, value)
				}
			}
		}
		for _, endpoints := range setup.Endpoints {
			for _, endpoint := range endpoints {
				secret.Input.Value("endpoints", endpoint)
			}
		}
	}
}

// maskTerms masks the terms. No plugin or server needs their secrets.
func maskTerms(t design.Terms) design.Terms {
	t.Labels, t.Source, t.Skipped = secret.Input.Labels(t.Labels), secret.Input.YAML(t.Source), slices.Clone(t.Skipped)
	for i := range t.Skipped {
		t.Skipped[i].Reason = secret.Input.Hide(t.Skipped[i].Reason)
	}
	return t
}

// setting is a variable, option or endpoint of a run, any of which may hold a secret.
type setting struct {
	kind, store, name, value string
	index                    int // of an endpoint
}

// The kinds of setting.
const (
	variableSetting = "variable"
	optionSetting   = "option"
	endpointSetting = "endpoint"
)

func (r PlannedRun) settings() []setting {
	var all []setting
	for name, value := range r.Env {
		all = append(all, setting{kind: variableSetting, name: name, value: value})
	}
	for name, value := range r.Options {
		all = append(all, setting{kind: optionSetting, store: r.Store, name: name, value: value})
	}
	for i, value := range r.Endpoints {
		all = append(all, setting{kind: endpointSetting, store: r.Store, name: "endpoint" + strconv.Itoa(i+1), value: value, index: i})
	}
	return all
}

func (s setting) isMasked() bool { return strings.Contains(s.value, secret.Mask) }

func (s setting) String() string {
	switch s.kind {
	case variableSetting:
		return "variable " + s.name
	case optionSetting:
		return "option " + s.store + "." + s.name
	}
	return fmt.Sprintf("endpoint %d of %s", s.index+1, s.store)
}

// secretPrefix begins the names of the variables from which a resumed experiment reads secrets.
const secretPrefix = "BENCHCTL_SECRET_"

var notInVariables = regexp.MustCompile(`[^A-Z0-9]`)

// variable returns the environment variable that supplies the setting on resuming.
func (s setting) variable() string {
	if s.kind == variableSetting {
		return s.name
	}
	return secretPrefix + notInVariables.ReplaceAllString(strings.ToUpper(s.store+"_"+s.name), "_")
}

// secretNumbers tells apart the values of a setting that has several secret values in one
// plan. By variable, it lists the number of each run's value, counted from 0.
type secretNumbers map[string][]int

func (p *Plan) numberSecrets(cache *secret.Cache) (numbers secretNumbers, found bool) {
	numbers = secretNumbers{}
	seen := map[string][]string{}
	for position, run := range p.Runs {
		for _, s := range run.settings() {
			if cache.Value(s.name, s.value) == s.value {
				continue
			}
			variable := s.variable()
			if !slices.Contains(seen[variable], s.value) {
				seen[variable] = append(seen[variable], s.value)
			}
			if n := slices.Index(seen[variable], s.value); n > 0 {
				if numbers[variable] == nil {
					numbers[variable] = make([]int, len(p.Runs))
				}
				numbers[variable][position] = n
			}
		}
	}
	return numbers, len(seen) > 0
}

func (numbers secretNumbers) variable(s setting, position int) string {
	variable := s.variable()
	if of := numbers[variable]; position < len(of) && of[position] > 0 {
		return fmt.Sprintf("%s%s_%d", secretPrefix, strings.TrimPrefix(variable, secretPrefix), of[position]+1)
	}
	return variable
}

// restoreSecrets replaces the masked settings of an archived plan with values from the
// environment. It leaves a setting masked if its variable is missing or does not fit.
func (p *Plan) restoreSecrets() {
	secret.Input.Environment(os.Environ())
	for i := range p.Runs {
		run := &p.Runs[i]
		for _, s := range run.settings() {
			if !s.isMasked() {
				continue
			}
			switch value := s.restored(os.Getenv(p.secrets.variable(s, i))); s.kind {
			case variableSetting:
				run.Env[s.name] = value
			case optionSetting:
				run.Options[s.name] = value
			default:
				run.Endpoints[s.index] = value
			}
		}
	}
}

// RestorePassedOn prepares an archived plan for resuming: it reads the variables that have a fingerprint from the
// environment. It leaves a fingerprint that does not match: see [Plan.CheckSecrets]. [ParsePlan] does not do this,
// because it also serves reports, which could not tell such a value from one that the user has typed.
func (p *Plan) RestorePassedOn() {
	cache := secret.Cache{Set: secret.Input}
	for _, run := range p.Runs {
		for name, archived := range run.Env {
			if !secret.IsFingerprint(archived) {
				continue
			}
			secret.Input.PassOn(name)
			if value := os.Getenv(name); cache.Value(name, value) == archived {
				run.Env[name] = value
			}
		}
	}
}

// restored returns the setting's original value, given either that value or its only secret. The
// parts that are not secret must be as archived, or the runs would have another setup.
func (s setting) restored(given string) string {
	switch {
	case given == "":
	case s.value == secret.Mask, secret.Value(s.name, given) == s.value:
		return given
	case s.kind != variableSetting && strings.Count(s.value, secret.Mask) == 1 && secret.Value("", given) == given:
		if whole := strings.Replace(s.value, secret.Mask, given, 1); secret.Value(s.name, whole) == s.value {
			return whole
		}
	}
	return s.value
}

// CheckSecrets returns a *[Refused] if any of the runs needs a secret that [ParsePlan] did not
// find in the environment. The error names the variables to set.
func (p *Plan) CheckSecrets(runs []PlannedRun) error {
	missing := map[string]string{}
	for _, run := range runs {
		for _, s := range run.settings() {
			if !s.isMasked() {
				continue
			}
			variable := p.secrets.variable(s, run.Position)
			if missing[variable] != "" {
				continue
			}
			text := fmt.Sprintf("$%s to the original value of %s", variable, s)
			if p.secrets[s.variable()] != nil {
				text += fmt.Sprintf(" in run %d (%s)", run.Position+1, run)
			}
			if s.value != secret.Mask {
				text += fmt.Sprintf(", which must match %q", s.value)
			}
			missing[variable] = text
		}
	}
	if len(missing) == 0 {
		return nil
	}
	return &Refused{"secrets and passed-on values are not archived, so benchctl reads them from the environment: set " +
		strings.Join(slices.Sorted(maps.Values(missing)), "; and ")}
}

// ErrMasked matches the error for a setting whose secret is missing.
var ErrMasked = errors.New("masked setting")

// checkUnmasked rejects a mask that was copied from a report or an archived command.
func checkUnmasked(runs []PlannedRun) error {
	for _, run := range runs {
		for _, s := range run.settings() {
			if s.isMasked() {
				return usererr.Errorf(ErrMasked, "%w", &Refused{fmt.Sprintf("%s contains the mask %s: replace it with the real value", s, secret.Mask)})
			}
		}
	}
	return nil
}
