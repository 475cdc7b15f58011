//go:build linux

package restore

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

var (
	errDenied = &store.Error{Reason: store.ReasonDenied, Message: "access denied", Remedy: "renew the keys"}
	errOther  = errors.New("the disk is broken")
)

// meterAt returns the meter of a full backup and a log, whose clock shows what now points to.
func meterAt(now *time.Time) *progressMeter {
	m := &progressMeter{now: func() time.Time { return *now }}
	m.startAttempt(backup.RestoreReport{}, []chain.Step{
		{Set: chain.Set{Kind: chain.Full}},
		{Set: chain.Set{Kind: chain.Log}},
	}, 0)

	return m
}

func TestStall_IsReportedAfterAMinuteOfFailures(t *testing.T) {
	t.Parallel()

	now := time.Unix(1000, 0)
	m := meterAt(&now)

	m.recordRetry(errDenied, PollInterval)

	if stall := m.progressAnswer().Restore.Stall; stall != nil {
		t.Errorf("the first failure is a stall: %+v", stall)
	}

	now = now.Add(PollInterval)
	m.recordRetry(errDenied, PollInterval)

	if stall := m.progressAnswer().Restore.Stall; stall == nil || !strings.Contains(stall.Message, errDenied.Remedy) {
		t.Errorf("after a minute: %+v", stall)
	}
}

func TestStall_OfACertificateIsReportedAtOnce(t *testing.T) {
	t.Parallel()

	for name, err := range map[string]error{
		"of SQL Server": &stepError{
			err: &ag.Error{Kind: ag.ErrMsg, Number: 3013, All: []int32{msgNoCertificate, 3013}},
		},
		"of the checks": refusal{{Reason: backup.ObstacleCertificate}},
	} {
		stall := Retries{}.After(err, time.Unix(1000, 0), time.Second, false).Stall
		if stall == nil || !stall.NeedsCertificate {
			t.Errorf("a refusal %s: %+v", name, stall)
		}
	}
}

func TestStall_EndsOnlyWithProgressThatDisprovesIt(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		failure error
		then    func(*progressMeter)
		ends    bool
	}{
		"a finished step": {failure: errOther, then: (*progressMeter).clearRetries, ends: true},
		"a download after the store's fault": {
			failure: errDenied,
			then:    func(m *progressMeter) { m.recordDownload(0, 1) },
			ends:    true,
		},
		"a download after another fault": {failure: errOther, then: func(m *progressMeter) { m.recordDownload(0, 1) }},
		"a part of the full backup": {
			failure: errOther,
			then:    func(m *progressMeter) { m.recordStep(0, true, 5) },
			ends:    true,
		},
		"a part of a log": {failure: errOther, then: func(m *progressMeter) { m.recordStep(1, true, 5) }},
	} {
		m := meterAt(new(time.Unix(1000, 0)))
		m.recordRetry(c.failure, costlyRetryInterval)
		c.then(m)

		if hasEnded := m.progressAnswer().Restore.Stall == nil; hasEnded != c.ends {
			t.Errorf("%s: the stall has ended: %t", name, hasEnded)
		}
	}
}
