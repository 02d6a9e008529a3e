package main

import (
	"strings"

	"github.com/benchctl/benchctl/cmd/benchctl/internal/suites"
	"github.com/benchctl/benchctl/core/report"
)

// suiteDocument is the JSON form of a suite.
type suiteDocument struct {
	Suite     string   `json:"suite"`
	Version   int      `json:"version"`
	Summary   string   `json:"summary"`
	Arguments []string `json:"arguments,omitempty"`
}

func (a *app) listSuites(asJSON bool) error {
	var documents []suiteDocument
	t := report.Table{Columns: []report.Column{{Name: "suite"}, {Name: "arguments"}, {Name: "summary"}}}
	for _, name := range suites.Names() {
		suite, spec, err := findSuite(name, false)
		if err != nil {
			return err
		}
		t.Rows = append(t.Rows, []string{suite.Ref(), strings.Join(suite.Arguments(), " "), spec.Summary})
		documents = append(documents, suiteDocument{suite.Name, suite.Version, spec.Summary, suite.Arguments()})
	}
	if asJSON {
		return report.WriteJSON(a.json, documents)
	}
	return t.Write(a.stdout)
}
