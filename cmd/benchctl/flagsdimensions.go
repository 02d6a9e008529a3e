package main

import (
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/internal/values/dimension"
	"github.com/benchctl/benchctl/internal/values/input"
)

var (
	setupDimensions = dimension.FieldsOf[experiment.Setup]()
	runDimensions   = dimension.FieldsOf[experiment.Run]()
)

// dimensionFlags has a function for each dimension, which returns the items of its flag.
type dimensionFlags map[*dimension.Dimension]func() []string

func registerDimensions(flags *pflag.FlagSet) dimensionFlags {
	all := dimensionFlags{}
	for _, d := range dimension.All {
		switch {
		case d.Arity == dimension.Single:
			text := flags.String(d.Key, d.Default, d.Usage)
			all[d] = func() []string { return []string{*text} }
		case d.Default != "": // each use of the flag replaces the list
			text := flags.String(d.Key, d.Default, d.Usage)
			all[d] = func() []string { return strings.Split(*text, ",") }
		default:
			items := flags.StringSlice(d.Key, nil, d.Usage)
			all[d] = func() []string { return *items }
		}
	}
	return all
}

// parse returns the normal forms of the items of a dimension's flag.
func (f dimensionFlags) parse(d *dimension.Dimension) (values []string, _ error) {
	if err := input.CheckList(f[d]()); err != nil {
		return nil, usagef("--%s: %w", d.Key, err)
	}
	for _, item := range f[d]() {
		value, err := d.Parse(item)
		if err != nil {
			return nil, usagef("--%s: %w", d.Key, err)
		}
		if d.Choices != nil && slices.Contains(values, value) {
			return nil, usagef("--%s lists %s twice", d.Key, value)
		}
		values = append(values, value)
	}
	return values, nil
}

// applyDimensions replaces the dimensions of a setup whose flags were given. Named hardware in a
// flag replaces the latencies in a file, and the other way round.
func (f *runFlags) applyDimensions(setup *experiment.Setup, given func(flag string) bool) error {
	for _, d := range dimension.All {
		if d.Preset && given("hardware") {
			setupDimensions.SetList(setup, d, nil)
		}
		if !given(d.Key) {
			continue
		}
		values, err := f.dimensions.parse(d)
		if err != nil {
			return err
		}
		setupDimensions.SetList(setup, d, values)
		if d.Preset {
			setup.Hardware = nil
		}
	}
	if given("hardware") {
		setup.Hardware = f.hardware
	}
	return nil
}

func (f *runFlags) nodeHosts() []string { return f.dimensions[dimension.NodeHosts]() }

// dimensionsUnder returns the flags of the dimensions under a heading of the help, with a space on
// either side of each.
func dimensionsUnder(heading string) string {
	keys := dimension.KeysWhere(func(d *dimension.Dimension) bool { return d.Heading == heading })
	return " " + strings.Join(keys, " ") + " "
}

// withDimensions adds the completions of the dimensions' flags.
func withDimensions(completions map[string]completion) map[string]completion {
	for _, d := range dimension.All {
		completions[d.Key] = nothing
		if d.Choices != nil {
			completions[d.Key] = listed(d.Key, words(d.Choices...))
		}
	}
	return completions
}
