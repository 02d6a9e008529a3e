package selection

import (
	"errors"
	"testing"
)

func TestRelativeTermsExcludeNoRunOfABaseline(t *testing.T) {
	for text, want := range map[string][2]string{
		"etcd NOT experiment:2":       {"store:etcd NOT experiment:2", "store:etcd NOT experiment:2"},
		"last:5":                      {"last:5", "last:5"},
		"last":                        {"experiment:2", "*"},
		"previous last etcd":          {"experiment:3,2 store:etcd", "* store:etcd"},
		"etcd nats run:last":          {"store:etcd,nats run:40", "store:etcd,nats *"},
		"experiment:1..last":          {"experiment:1..2", "*"},
		"NOT last etcd":               {"NOT experiment:2 store:etcd", "NOT -* store:etcd"},
		"-previous last":              {"-experiment:3 experiment:2", "--* *"},
		"NOT (etcd last) previous":    {"NOT (store:etcd experiment:2) experiment:3", "NOT (store:etcd -*) *"},
		"NOT (etcd NOT last) OR nats": {"NOT (store:etcd NOT experiment:2) OR store:nats", "NOT (store:etcd NOT *) OR store:nats"},
	} {
		own, baseline, err := testShorthand().ExpandAgainst(text)
		got := [2]string{own.Text, baseline}
		if err != nil || got != want {
			t.Errorf("%q: got %q, %v, want %q", text, got, err, want)
		}
		_, err = Parse(baseline)
		if err != nil {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestANumberIsAmbiguousInTwoArchives(t *testing.T) {
	for _, text := range []string{"2", "last,2", "1..last"} {
		_, _, err := testShorthand().ExpandAgainst(text)
		if _, rejected := errors.AsType[*ShorthandError](err); !rejected {
			t.Errorf("%q: got %v, want it rejected", text, err)
		}
	}
}
