package archive

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/memo"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// Secrets are masked when a record is written. They are masked again when it is read, because
// older releases archived them, and an archived run never changes. Query, Backup and Merge
// copy the rows as they are.

// masker masks runs. It caches its results by document, since many runs share one.
type masker struct {
	cache     secret.Cache
	documents map[*byte]json.RawMessage // by the address of the original
}

// newMasker returns a masker that collects the secrets in the given set.
func newMasker(secrets *secret.Set) *masker {
	return &masker{cache: secret.Cache{Set: secrets}, documents: map[*byte]json.RawMessage{}}
}

func (m *masker) document(document json.RawMessage) json.RawMessage {
	if len(document) == 0 {
		return document
	}
	masked, ok := m.documents[&document[0]]
	if !ok {
		masked = m.cache.JSON(document)
		m.documents[&document[0]] = masked
	}
	return masked
}

// run masks a run without modifying the values that it shares with other runs.
func (m *masker) run(r *record.Run) {
	r.Setup, r.Labels = m.document(r.Setup), m.cache.Labels(r.Labels)
	r.Guarantees = m.document(r.Guarantees)
	secrets := m.cache.Set
	if r.Error != "" {
		r.Error = secrets.Hide(r.Error)
	}
	if len(r.Warnings) > 0 && !secrets.Empty() {
		r.Warnings, r.WarningDetails = m.cache.Texts(r.Warnings), hideInWarnings(m.cache.Hide, r.WarningDetails)
	}
}

// maskSetting masks a run's value of a selection key.
func maskSetting(mask *secret.Cache, key, value string) string {
	prefix, name, _ := strings.Cut(key, ".")
	switch {
	case key == "endpoints":
		return mask.Value(key, value)
	case name == "", prefix == "param":
		return value
	case prefix == "label":
		return mask.Label(name, value)
	}
	return mask.Value(name, value)
}

func hideInWarnings(hide func(string) string, warnings []record.Warning) []record.Warning {
	warnings = slices.Clone(warnings)
	for i := range warnings {
		w := &warnings[i]
		w.Message, w.Text, w.Strings = hide(w.Message), hide(w.Text), maps.Clone(w.Strings)
		for name, value := range w.Strings {
			w.Strings[name] = hide(value)
		}
	}
	return warnings
}

// plainPlans says by its hash whether a plan has no secrets. The executions of one command have equal plans.
var plainPlans memo.Table[[sha256.Size]byte, bool]

func (m *masker) experiment(e *record.Experiment) {
	plain := m.cache.Set.Empty() && plainPlans.Get(sha256.Sum256(e.Plan), func() bool {
		own := secret.Cache{Set: new(secret.Set)}
		return bytes.Equal(own.JSON(e.Plan), e.Plan) && own.Set.Empty()
	})
	if !plain {
		e.Plan = m.cache.JSON(e.Plan)
	}
	if passing := passingMasker(e.Command); passing != nil {
		e.Plan = passing.cache.JSON(e.Plan)
	}
	e.Command = m.cache.Set.Command(e.Command)
}

// secretsOf returns the secrets in the setups of the runs that the given rows belong to.
func secretsOf[T any](ctx context.Context, a *Archive, rows []T, run func(T) int64) (*secret.Set, error) {
	secrets := new(secret.Set)
	if len(rows) == 0 {
		return secrets, nil
	}
	ids := make([]int64, len(rows))
	for i, row := range rows {
		ids[i] = run(row)
	}
	ids = slices.Compact(ids)
	setups, err := readTexts(ctx, a.reader, "select distinct setup from runs"+whereIn("id", ids), values(ids)...)
	if err != nil {
		return secrets, explain(a.path, "read setups", err)
	}
	if slices.ContainsFunc(setups, func(setup string) bool { return hasVariables(json.RawMessage(setup)) }) {
		err = a.eachEnvCommand(ctx, ids, func(_ int64, command string) { secrets.PassOn(secret.PassedOn(command)...) })
	}
	cache := secret.Cache{Set: secrets}
	for _, setup := range setups {
		cache.JSON(json.RawMessage(setup))
	}
	return secrets, err
}

// hideIn masks one text in each of the rows. `field` returns a row's run and that text.
func hideIn[T any](ctx context.Context, a *Archive, rows []T, field func(*T) (int64, *string)) error {
	secrets, err := secretsOf(ctx, a, rows, func(row T) int64 { run, _ := field(&row); return run })
	cache := secret.Cache{Set: secrets}
	for i := range rows {
		_, text := field(&rows[i])
		*text = cache.Hide(*text)
	}
	return err
}

// hideInRecordings masks the flags and environment variables in JVM flight recordings.
func (a *Archive) hideInRecordings(ctx context.Context, all []record.Profile) error {
	secrets, err := secretsOf(ctx, a, all, func(p record.Profile) int64 { return p.RunID })
	if err != nil || secrets.Empty() {
		return err
	}
	for i, p := range all {
		if p.Format != "jfr" {
			continue
		}
		if all[i].Data, err = overwriteCompressed(secrets, p.Data); err != nil {
			return archiveErrorf(ErrDamaged, "flight recording of run %d: %v", p.RunID, err)
		}
	}
	return nil
}

func overwriteCompressed(secrets *secret.Set, compressed []byte) ([]byte, error) {
	var data bytes.Buffer
	if _, err := limits.RecordingSize.Gunzip(&data, compressed); err != nil {
		return nil, err
	}
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	_, err := w.Write(secrets.Overwrite(data.Bytes()))
	err = errors.Join(err, w.Close())
	return out.Bytes(), err
}

// OriginalPlan returns an experiment's plan for resuming it. Unlike [Archive.Experiment], it does
// not mask the secrets that an older release archived, so the result must not be displayed.
func (a *Archive) OriginalPlan(ctx context.Context, id int64) (json.RawMessage, error) {
	found, err := read(ctx, a, "read experiments", experimentTable, "where id = ?", []int64{id})
	switch {
	case err != nil:
		return nil, err
	case len(found) == 0:
		return nil, a.noExperiment(id)
	}
	err = found[0].includeExtension()
	return found[0].Plan, explain(a.path, "read experiments", err)
}
