package comparison

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storeoption"
	"github.com/benchctl/benchctl/internal/text/format"
)

// ErrDocument marks errors caused by an invalid JSON document in an archive.
var ErrDocument = errors.New("the archive is corrupt")

// Decoder decodes JSON documents, caching each distinct one.
type Decoder struct {
	setups     map[string]*driver.Setup
	guarantees map[string]*driver.Guarantees
	declared   map[declaration]string
	withdrawn  map[contradiction]*driver.Guarantees
}

// declaration is the pair of documents that determines a run's guarantees.
type declaration struct {
	setup      *driver.Setup
	guarantees *driver.Guarantees
}

// NewDecoder returns a decoder that has not seen any document.
func NewDecoder() Decoder {
	return Decoder{map[string]*driver.Setup{}, map[string]*driver.Guarantees{}, map[declaration]string{}, map[contradiction]*driver.Guarantees{}}
}

// Run decodes the setup and guarantees of an archived run. If it cannot, the error wraps [ErrDocument].
func (d Decoder) Run(r *record.Run, verified record.Result) (*ComparedRun, error) {
	run := &ComparedRun{Run: r, Verified: verified.InAll(r.State), StoredWarnings: r.WarningDetails}
	var err error
	if run.Setup, err = decode(d.setups, r.Setup); err != nil {
		return nil, fmt.Errorf("%w: the setup of run %d: %w", ErrDocument, r.ID, err)
	}
	if run.Guarantees, err = decode(d.guarantees, r.Guarantees); err != nil {
		return nil, fmt.Errorf("%w: the guarantees of run %d: %w", ErrDocument, r.ID, err)
	}
	run.Guarantees = d.withoutContradicted(run.Guarantees, r)
	both := declaration{run.Setup, run.Guarantees}
	said, known := d.declared[both]
	if !known {
		whole := *run.Guarantees
		whole.Reads = run.Reads()
		said = whole.String()
		d.declared[both] = said
	}
	run.declared = said
	return run, nil
}

// DescribeDeclared describes a run's setup and guarantees in words. If the documents cannot be decoded,
// it returns them verbatim.
func DescribeDeclared(r record.Run) (setup, guarantees string) {
	run, err := NewDecoder().Run(&r, "")
	if err != nil {
		return string(r.Setup), string(r.Guarantees)
	}
	var words []string
	for _, d := range dimension.All {
		if value := d.Of(run.Setup); value != "" && d.Describe(value) != "" {
			words = append(words, d.Describe(value))
		}
	}
	if run.Setup.External {
		words = append(words, "external cluster at "+strings.Join(run.Setup.Endpoints, ", "))
	}
	options := storeoption.HeapOptions(run.Setup)
	maps.DeleteFunc(options, func(_, value string) bool { return value == "" })
	for _, given := range []map[string]string{options, run.Setup.Env} {
		if len(given) > 0 {
			words = append(words, format.Pairs(given))
		}
	}
	words = append(words, "operation timeout "+format.Duration(run.Setup.Timeout))
	if request := run.Guarantees.PutRequest; request != "" {
		words = append(words, "put sent as "+request)
	}
	return strings.Join(words, ", "), run.declared
}

func decode[T any](known map[string]*T, document json.RawMessage) (*T, error) {
	if value, ok := known[string(document)]; ok {
		return value, nil
	}
	value := new(T)
	if err := json.Unmarshal(document, value); err != nil {
		return nil, err
	}
	known[string(document)] = value
	return value, nil
}
