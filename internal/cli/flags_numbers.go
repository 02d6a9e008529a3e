package cli

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/text/input"
)

// durationValue is a duration flag that accepts the same notations as files, such as "12 s".
type durationValue struct{ pflag.Value }

func (v durationValue) Set(text string) error {
	d, err := input.Duration(text)
	if err != nil {
		return err
	}
	return v.Value.Set(d.String())
}

// countValue is a flag for one or more integers that accepts the same notations as files, such as 5k.
type countValue struct{ pflag.Value }

func (v countValue) Set(text string) error {
	items := []string{text}
	if v.Type() == "intSlice" {
		items = strings.Split(text, ",")
	}
	if err := input.CheckList(items); err != nil {
		return err
	}
	for i, item := range items {
		n, ok := input.Int64(input.ExpandCount(input.Trim(item)))
		if !ok {
			return fmt.Errorf("%q is not an integer such as 16 or 5k", item)
		}
		items[i] = strconv.FormatInt(n, 10)
	}
	return v.Value.Set(strings.Join(items, ","))
}

// countsValue is a countValue that keeps the methods of a list.
type countsValue struct {
	countValue
	pflag.SliceValue
}

var _ pflag.SliceValue = countsValue{}

// acceptWrittenNumbers applies these types to the flags of a command and its subcommands.
func acceptWrittenNumbers(cmd *cobra.Command) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		switch f.Value.Type() {
		case "duration":
			f.Value = durationValue{f.Value}
		case "int":
			f.Value = countValue{f.Value}
		case "intSlice":
			f.Value = countsValue{countValue{f.Value}, f.Value.(pflag.SliceValue)}
		default:
			return
		}
		if f.DefValue == "0s" || f.DefValue == "[]" {
			f.DefValue = "0" // which the help omits for a value of any type
		}
	})
	for _, sub := range cmd.Commands() {
		acceptWrittenNumbers(sub)
	}
}
