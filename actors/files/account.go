package files

import (
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/core"
	"muster/actors/kernel"
)

// Quotas bound what one user's clients can store, in all rooms together. A zero field sets no limit.
type Quotas struct{ Files, Bytes uint64 }

// Accounts is the kind of the actor that counts a user's files. Its ID is from AccountOf, and its Input.Env a *Quotas.
var Accounts = &kernel.Kind{
	Name: AccountKind, Messages: []proto.Message{&Message{}},
	Restore: func(string, core.Rows, uint64) kernel.Actor { return &account{} },
}

type account struct{ kernel.IdleTimer }

// Step implements kernel.Actor.
func (a *account) Step(now time.Time, in *kernel.Input, rows core.Rows) (out kernel.Output) {
	a.Touch(now, in)
	m, _ := in.Message.(*Message)
	usage, quotas := core.Read[Usage](rows, kernel.HeadRow()), kernel.EnvOf[Quotas](in)
	switch file, refund := m.GetCharge(), m.GetRefund(); {
	case file == nil: // shards of a restored backup can disagree, so a refund may exceed the usage
		usage.Files -= min(usage.Files, refund.GetFiles())
		usage.Bytes -= min(usage.Bytes, refund.GetBytes())
	case exceeds(usage.Files+1, quotas.Files) || exceeds(usage.Bytes+file.Size, quotas.Bytes):
		out.Send(UploadsKind, in.From, &Message{What: &Message_Denied{Denied: file}})
	default:
		usage.Files, usage.Bytes = usage.Files+1, usage.Bytes+file.Size
		out.Send(UploadsKind, in.From, &Message{What: &Message_Granted{Granted: file}})
	}
	out.Writes = []core.Put{{Row: kernel.HeadRow()}}
	if usage.Files > 0 {
		out.Writes[0].Value = usage
	}
	return out
}

func exceeds(n, limit uint64) bool { return limit != 0 && n > limit }

// refund takes files and bytes off an account, which may be empty. A step sends one message to each account.
func refund(out *kernel.Output, account string, files, bytes uint64) {
	if account == "" || files|bytes == 0 {
		return
	}
	for _, sent := range out.Messages {
		if m, _ := sent.Body.(*Message); m.GetRefund() != nil && sent.To.ID == account {
			m.GetRefund().Files += files
			m.GetRefund().Bytes += bytes
			return
		}
	}
	sendInBackground(out, AccountKind, account, &Message_Refund{Refund: &Usage{Files: files, Bytes: bytes}})
}

func sendInBackground(out *kernel.Output, kind, id string, what isMessage_What) {
	out.Send(kind, id, &Message{What: what})
	out.Messages[len(out.Messages)-1].Background = true
}
