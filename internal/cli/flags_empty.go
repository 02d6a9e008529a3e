package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
)

// emptyFlagError is the error for a flag whose value is the empty string.
func emptyFlagError(name string) error {
	return cmdenv.Usagef("--%s is empty: give it a value or omit it, and check for an unset shell variable", name)
}

// LayoutFlags change only how output looks, so an empty value can safely mean their default.
var LayoutFlags = []string{"title", "preset", "theme", "size", "y-range", "format"}

// CheckEmptyFlags rejects empty values, which mostly come from unset shell variables. Without
// endpoints, for example, benchctl would deploy a cluster instead of using the intended one.
func CheckEmptyFlags(cmd *cobra.Command, _ []string) (err error) {
	cmd.Flags().Visit(func(flag *pflag.Flag) {
		if err == nil && !slices.Contains(LayoutFlags, flag.Name) {
			err = checkNotEmpty(flag)
		}
	})
	return err
}

func checkNotEmpty(flag *pflag.Flag) error {
	items := []string{flag.Value.String()}
	if list, isList := flag.Value.(pflag.SliceValue); isList {
		items = list.GetSlice()
	} else if flag.Value.Type() != "string" { // its parser has rejected an empty value
		return nil
	}
	isBlank := func(item string) bool { return strings.TrimSpace(item) == "" }
	switch {
	case isBlank(strings.Join(items, "")):
		return emptyFlagError(flag.Name)
	case slices.ContainsFunc(items, isBlank):
		return cmdenv.Usagef("--%s has an empty item: remove it, and check for an unset shell variable", flag.Name)
	}
	return nil
}
