package cmdenv

import (
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/input"
)

var (
	SetupDimensions = dimension.FieldsOf[experiment.Setup]()
	RunDimensions   = dimension.FieldsOf[experiment.Run]()
)

// DimensionFlags has a function for each dimension, which returns the items of its flag.
type DimensionFlags map[*dimension.Dimension]func() []string

func RegisterDimensions(flags *pflag.FlagSet) DimensionFlags {
	all := DimensionFlags{}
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

// Parse returns the normal forms of the items of a dimension's flag.
func (f DimensionFlags) Parse(d *dimension.Dimension) (values []string, _ error) {
	if err := input.CheckList(f[d]()); err != nil {
		return nil, Usagef("--%s: %w", d.Key, err)
	}
	for _, item := range f[d]() {
		value, err := d.Parse(item)
		if err != nil {
			return nil, Usagef("--%s: %w", d.Key, err)
		}
		if d.Choices != nil && slices.Contains(values, value) {
			return nil, Usagef("--%s lists %s twice", d.Key, value)
		}
		values = append(values, value)
	}
	return values, nil
}

// DimensionsUnder returns the flags of the dimensions under a heading of the help, with a space on
// either side of each.
func DimensionsUnder(heading string) string {
	keys := dimension.KeysWhere(func(d *dimension.Dimension) bool { return d.Heading == heading })
	return " " + strings.Join(keys, " ") + " "
}

// withDimensions adds the completions of the dimensions' flags.
func withDimensions(completions map[string]Completion) map[string]Completion {
	for _, d := range dimension.All {
		completions[d.Key] = Nothing
		if d.Choices != nil {
			completions[d.Key] = listed(d.Key, Words(d.Choices...))
		}
	}
	return completions
}
