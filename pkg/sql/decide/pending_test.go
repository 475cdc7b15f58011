package decide

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestConsent_EndsOnlyIfThePersonMayHaveMissedAPrimary(t *testing.T) {
	t.Parallel()

	const earlierRenewal = "2030-01-01T00:00:00.000000Z"

	losePrimary := func(in *Input) {
		gone := in.Snapshot.Find("mssql-0")
		gone.Local, gone.Manager = ag.Local{Reach: ag.ReachTimeout}, ag.ManagerStatus{Reach: ag.ReachTimeout}
	}
	raiseEpoch := func(in *Input) { in.Authority.Epoch += 2 }
	seeNoLease := func(in *Input) { in.Request.ExpectedEpoch, in.Request.ExpectedRenewal = new(int64), "none" }
	seeSilence := func(in *Input) { in.Request.ExpectedRenewal = in.Authority.DescribeRenewal(true) }
	seeEarlierSilence := func(in *Input) { in.Request.ExpectedRenewal = earlierRenewal }
	useOlderPlugin := func(in *Input) { in.Request.ExpectedEpoch, in.Request.ExpectedRenewal = nil, "" }
	freezeOutage := func(in *Input) { in.StaleStatus = &ag.Memory{NoPrimarySince: in.Now.Add(-time.Hour)} }
	dropHolder := func(in *Input) { in.Authority.Holder = ag.Run{} }
	loseLease := func(in *Input) { in.Authority = ag.Authority{} }
	recreateLease := func(in *Input) {
		in.Authority.UnfencedGrants = []ag.Grant{{Epoch: in.Authority.Epoch, RevokedAt: in.Now, MayBePromoted: true}}
		in.Authority.Holder = ag.Run{}
		in.Authority.Epoch++
	}
	seeRecreatedLease := func(in *Input) { in.Request.ExpectedEpoch = new(in.Authority.Epoch) }
	leaveUnconfirmed := func(in *Input) { in.Authority.MaybePrimary = []string{"mssql-0"} }
	seePromotion := func(in *Input) {
		shown := ag.Authority{RenewalStamp: earlierRenewal, Operation: &ag.Operation{Phase: ag.PhasePromoting}}
		in.Request.ExpectedRenewal = shown.DescribeRenewal(false)
	}
	targetPrimary := func(in *Input) { in.Request.Target = "mssql-0" }

	type changes []func(*Input)

	for wantsRefusal, cases := range map[bool]map[string]changes{
		true: {
			"a primary of a later epoch":           {raiseEpoch},
			"that primary is lost again":           {raiseEpoch, losePrimary},
			"its promotion has taken effect late":  {raiseEpoch, leaveUnconfirmed},
			"the same run renews again":            {seeEarlierSilence},
			"the promotion has succeeded":          {seePromotion},
			"the recreated Lease has a primary":    {seeNoLease},
			"the Lease that was seen is lost":      {losePrimary, recreateLease},
			"an older plugin, and a frozen outage": {useOlderPlugin, freezeOutage},
		},
		false: {
			"the primary was seen at work":        {},
			"also beside a frozen outage":         {freezeOutage},
			"the outage lasts":                    {losePrimary, seeSilence},
			"the primary still cannot renew":      {seeSilence},
			"refused promotions raise the epoch":  {losePrimary, raiseEpoch, dropHolder},
			"unfinished promotions raise it":      {losePrimary, raiseEpoch, leaveUnconfirmed},
			"the Lease is still lost":             {losePrimary, seeNoLease, loseLease},
			"the recreated Lease has no primary":  {losePrimary, seeNoLease, recreateLease},
			"the recreated Lease was seen":        {losePrimary, recreateLease, seeRecreatedLease},
			"the target is the one that returned": {raiseEpoch, targetPrimary},
			"an older plugin":                     {useOlderPlugin, raiseEpoch},
		},
	} {
		for name, changes := range cases {
			in := settledInput(t)
			in.Request = &ag.Request{
				ID: "r1", Kind: requestFailover, Target: "mssql-1", AllowDataLoss: true,
				ExpectedEpoch: new(in.Authority.Epoch), ExpectedRenewal: in.Authority.DescribeRenewal(false),
			}

			for _, change := range changes {
				change(&in)
			}

			decision := Decide(in)
			answer := decision.Memory.LastResult
			isRefused := answer != nil && answer.Result == ResultRefused

			if isRefused != wantsRefusal || (isRefused && answer.Reason != ag.ReasonStaleView) {
				t.Errorf("%s: the answer is %+v\n%s", name, answer, Explain(decision))
			}
		}
	}
}
