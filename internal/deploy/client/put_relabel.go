package client

import (
	"slices"

	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
)

// putLabeler restores the operation put in the events of a run whose puts were replaced.
type putLabeler struct {
	replacement sample.Op
	stages      []load.Stage // of the original load
	encoder     *sample.Encoder
}

// replacePut returns the request to send to the plugin. The labeler is nil if that is r itself.
func replacePut(r protocol.RunRequest) (protocol.RunRequest, *putLabeler, error) {
	if !r.ReplacePut {
		return r, nil, nil
	}
	op, err := PutReplacement(r.Load)
	if err != nil || op == 0 {
		return r, nil, err
	}
	labeler := &putLabeler{replacement: op, stages: r.Load.Stages(), encoder: sample.NewEncoder()}
	r.Load = replacePuts(r.Load, op)
	return r, labeler, nil
}

// relabel changes a validated event in place. If the event is a chunk, `decoded` holds its samples.
func (l *putLabeler) relabel(event *driverpb.RunEvent, decoded []sample.Sample) {
	switch e := event.Event.(type) {
	case *driverpb.RunEvent_Chunk:
		if !l.stages[e.Chunk.Phase].Has(sample.OpPut) {
			return
		}
		for i := range decoded {
			if decoded[i].Op == l.replacement {
				decoded[i].Op = sample.OpPut
			}
		}
		e.Chunk.Data = l.encoder.Append(e.Chunk.Data[:0], decoded)
	case *driverpb.RunEvent_Failure:
		if l.stages[e.Failure.Phase].Has(sample.OpPut) && sample.Op(e.Failure.Op) == l.replacement {
			e.Failure.Op = int32(sample.OpPut)
		}
	case *driverpb.RunEvent_Finished:
		for _, w := range e.Finished.WarningDetails {
			l.relabelWarning(w)
		}
	}
}

// relabelWarning makes a warning about the replacement apply to the results of put.
func (l *putLabeler) relabelWarning(w *driverpb.Warning) {
	covers := func(op sample.Op) bool {
		return slices.ContainsFunc(l.stages, func(s load.Stage) bool { return (w.Phase == "" || w.Phase == s.Name) && s.Has(op) })
	}
	i := slices.Index(w.Ops, l.replacement.String())
	switch {
	case i < 0 || !covers(sample.OpPut):
	case covers(l.replacement):
		w.Ops = append(w.Ops, sample.OpPut.String())
	default:
		w.Ops[i] = sample.OpPut.String()
	}
}
