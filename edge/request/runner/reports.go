package runner

import (
	"cmp"

	"muster/actors/link"
	"muster/edge/request"
)

// submitReport collects what a report keeps, and submits it unless the reporter cannot see what they report.
func (r *Run) submitReport(from request.Caller) {
	r.Transport.Hold()
	r.Transport.Gather(request.EvidenceQueries(from, r.Command.GetReport()), func(responses []*link.Down) {
		act := r.Messages[0].GetAct()
		for _, d := range responses {
			switch err := r.Transport.Refusal(d); {
			case err == nil:
				request.AddEvidence(act, d)
			case err.Retryable || !act.Evidence.GetListed(): // a lobby's listing is visible even to banned users
				r.reject(cmp.Or(d.GetAnswer().GetCode(), d.GetResult().GetCode()), err)
				return
			}
		}
		r.Submit(nil)
	})
}
