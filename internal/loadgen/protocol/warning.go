package protocol

import (
	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/internal/model/record"
)

func warningMessages(warnings []record.Warning) (messages []*driverpb.Warning) {
	for _, w := range warnings {
		messages = append(messages, &driverpb.Warning{
			Code: w.Code, Severity: string(w.Severity), Scope: string(w.Scope), Phase: w.Phase, Ops: w.Ops, Node: w.Node, Generator: w.Generator,
			Numbers: w.Numbers, Strings: w.Strings, Message: w.Message, Text: w.Text,
		})
	}
	return messages
}

func warningRecords(messages []*driverpb.Warning) (warnings []record.Warning) {
	for _, m := range messages {
		warnings = append(warnings, record.Warning{
			Code: m.Code, Severity: record.Severity(m.Severity), Scope: record.Scope(m.Scope), Phase: m.Phase, Ops: m.Ops, Node: m.Node, Generator: m.Generator,
			Numbers: m.Numbers, Strings: m.Strings, Message: m.Message, Text: m.Text,
		})
	}
	return warnings
}
