package runcmd

import (
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/input"
)

var (
	setupDimensions = dimension.FieldsOf[experiment.Setup]()
	runDimensions   = dimension.FieldsOf[experiment.PlannedRun]()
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
		return nil, cmdenv.Usagef("--%s: %w", d.Key, err)
	}
	for _, item := range f[d]() {
		value, err := d.Parse(item)
		if err != nil {
			return nil, cmdenv.Usagef("--%s: %w", d.Key, err)
		}
		if d.Choices != nil && slices.Contains(values, value) {
			return nil, cmdenv.Usagef("--%s lists %s twice", d.Key, value)
		}
		values = append(values, value)
	}
	return values, nil
}

// dimensionsUnder returns the flags of the dimensions under a heading of the help, with a space on
// either side of each.
func dimensionsUnder(heading string) string {
	keys := dimension.KeysWhere(func(d *dimension.Dimension) bool { return d.Heading == heading })
	return " " + strings.Join(keys, " ") + " "
}
