package comparison

import (
	"cmp"
	"strings"

	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file names stores and series for a reader. A name selects runs and is a value in JSON. A label is shown.

// Label is like [selection.Name], with the stores' names for a reader and with the names that the user gave to sides.
func Label(names storename.Names, keys, values []string) string {
	var words []string
	for i, key := range keys {
		if !dimension.OmitsSharing(keys, values, i) {
			words = append(words, LabelOfValue(names, key, values[i]))
		}
	}
	return format.JoinNames(words...)
}

// LabelOfValue is the [Label] of one key's value.
func LabelOfValue(names storename.Names, key, value string) string {
	if key == "store" {
		return names.Name(value)
	}
	return cmp.Or(names.Given(key, value), selection.Name([]string{key}, []string{value}))
}

// Label returns the [Label] of a run's values of some keys.
func (r *ComparedRun) Label(names storename.Names, keys []string) string {
	return Label(names, keys, moreslices.Map(keys, r.Value))
}

// Names names the stores of all workloads for a reader.
func (c *Comparison) Names() storename.Names {
	var runs []*ComparedRun
	for _, w := range c.Workloads {
		runs = append(runs, w.Selected().Runs...)
	}
	return storename.Of(runs)
}

// mention is a value of a warning that names stores or series. The message has the label.
type mention struct{ name, label string }

func mentionStore(names storename.Names, store string) mention {
	return mention{store, names.Name(store)}
}

func mentionStores(names storename.Names, runs []*ComparedRun) mention {
	var stores []mention
	for _, store := range selection.ValuesOf(runs, "store") {
		stores = append(stores, mentionStore(names, store))
	}
	return joinMentions(stores, ", ")
}

func (s *Series) mention() mention { return mention{s.Name, s.Label} }

func (m mention) after(text string) mention { return mention{text + m.name, text + m.label} }

func (m mention) before(text string) mention { return mention{m.name + text, m.label + text} }

func (m mention) as(name string) warning.Value { return warning.String(name, m.name).As(m.label) }

func listMentions(all []mention, list func([]string) string) mention {
	var names, labels []string
	for _, m := range all {
		names = append(names, m.name)
		labels = append(labels, m.label)
	}
	return mention{list(names), list(labels)}
}

func joinMentions(all []mention, separator string) mention {
	return listMentions(all, func(texts []string) string { return strings.Join(texts, separator) })
}

// joinFewMentions shortens the label more than the name, because a short answer has a few lines for a warning.
func joinFewMentions(all []mention) mention {
	const maxListed = 2
	m := listMentions(all, func(texts []string) string { return format.JoinFew(texts, "; ") })
	if more := len(all) - maxListed; more > 1 {
		m.label = joinMentions(all[:maxListed], "; ").label + "; and " + format.Integer(more) + " more"
	}
	return m
}

// WithNames names the stores in a warning that was worded without their [storename.Names]: one of an old release,
// which has only a text, or one about a product.
func WithNames(w record.Warning, names storename.Names) record.Warning {
	if w.Code == warning.Unclassified.Code || w.Code == warning.ColdStore.Code {
		w.Message = names.InArchivedText(w.Message)
		w.Text = names.InArchivedText(w.Text)
	}
	return w
}
