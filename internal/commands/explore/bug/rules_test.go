package bug

import (
	"strings"
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/engine/accept"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/notation"
)

// judged is a history with its first finding. A test adds the commands.
type judged struct {
	stepping.Result
	finding *checker.Finding
}

func judge(t *testing.T, text string) *judged {
	c := notation.Parse(t, "== a case\nwant safe:\nstepped=yes ttl=1000 discipline=checks-lease\n"+text)[0]
	v, err := checker.Judge(c.H)
	if err != nil || len(v.Findings) == 0 {
		t.Fatalf("%+v, %v", v, err)
	}
	return &judged{stepping.Result{History: c.H}, &v.Findings[0]}
}

// seqAt returns the last event until a millisecond.
func (j *judged) seqAt(ms float64) (seq int64) {
	for _, e := range j.History.Events {
		if e.T <= time.Duration(ms*1e6) {
			seq = e.Seq
		}
	}
	return seq
}

// step adds a script. It belongs to the call that was the last event when it was sent, or else to the background.
func (j *judged) step(host, text string, sent, ran, replied float64) *stepping.Step {
	s := &stepping.Step{Host: host, Node: "n1", Text: text, Writes: true, Ran: true, Call: stepping.Renewal}
	s.ID.Shape, s.Shape = text[:5], text[:5]
	s.Sent, s.Replied = j.seqAt(sent), j.seqAt(replied)
	s.After, s.UpTo = j.seqAt(ran-0.1), j.seqAt(ran)
	s.SentAt, s.RanAt = time.Duration(sent*1e6), time.Duration(ran*1e6)
	if e := j.History.Events[s.Sent-1]; e.Kind == history.Call {
		s.Op, s.Call = e.Op, e.Do
	}
	j.Steps = append(j.Steps, s)
	return s
}

func (j *judged) want(t *testing.T, name string) {
	t.Helper()
	if got := Read(&j.Result).Failure(j.finding).Breaches(); got[0].Name != name {
		t.Errorf("%s is called %s, want %s", j.finding.ID, got[0].Name, name)
	}
}

func TestRenewalOfAReleasedHold(t *testing.T) {
	for text, name := range map[string]string{"renew first": "renewal-outlives-release", "renew second": "renewal-has-no-effect"} {
		j := judge(t, `
10-12 w1 acquire ok owner=first
11 record n1 set w1 until=1011 owner=first
20-22 w1 release ok
21 record n1 delete w1 owner=first
30-32 w1 acquire ok owner=second
31 record n1 set w1 until=1031 owner=second
300 record n2 found
1031 record n1 expire owner=second
1200-1201 w1 check ok
`)
		j.step("w1", text, 300, 300.5, 301)
		j.want(t, name)
	}
}

// The client gets the first reply only after it has sent its copy, and before the call returns.
func TestCopyAfterALateReply(t *testing.T) {
	j := judge(t, `
0 can {"reentry":true}
10-405 w1 acquire ok
401 record n1 set w1 until=1401
402 record n1 extend w1 until=1402
410-412 w1 release ok
420-421 w2 acquire refused
1402 record n1 expire owner=w1
1501 record n1 set w2 until=2501
1500-1502 w2 acquire ok
`)
	j.step("w1", "take lock", 10, 401, 401)
	j.step("w1", "take lock", 310, 402, 402)
	j.want(t, "acquire-runs-twice")
}

// The copy overtakes the first command. The death of w3 is long over.
func TestCopyBeforeALateRequest(t *testing.T) {
	j := judge(t, `
0 can {"reentry":true}
1-3 w3 acquire ok
2 record n1 set w3 until=1002
5 exit w3
1002 record n1 expire owner=w3
1010-1605 w1 acquire ok
1311 record n1 set w1 until=2311
1601 record n1 extend w1 until=2601
1610-1612 w1 release ok
1620-1621 w2 acquire refused
2601 record n1 expire owner=w1
2701 record n1 set w2 until=3701
2700-2702 w2 acquire ok
`)
	j.want(t, "release-leaves-lock")
	j.step("w1", "take lock", 1010, 1601, 1601)
	j.step("w1", "take lock", 1310, 1311, 1311)
	j.want(t, "acquire-runs-twice")
}

func TestWaiterBehindAReleaseThatChangedNothing(t *testing.T) {
	j := judge(t, `
0 can {"several_keys":true}
10-12 w1 acquire ok
30-31 w1 release ok
20-9000 w2 acquire refused
9001-9002 w2 acquire unknown
`)
	j.Can.SeveralKeys = true
	j.finding = &checker.Finding{ID: checker.Wedge, At: 20 * time.Millisecond, Events: []int64{j.seqAt(20)}}
	j.step("w1", "take lock", 10, 11, 11)
	j.step("w2", "take lock", 20, 21, -1).Blocked = true
	release := j.step("w1", "drop lock", 30, 30.5, 30.5)
	j.want(t, "call-never-returns")
	release.Idle = true
	j.want(t, "release-leaves-lock")
}

// A block names no owner, so only the record shows whose lock a renewal has extended.
func TestRenewalsAfterAFailedReleaseOfABlock(t *testing.T) {
	j := judge(t, `
10-12 w1 acquire ok
11 record n1 set w1 until=1011
20-22 w1 release unknown
300 record n1 extend w1 until=1300
400-401 w2 acquire refused
`)
	for i := range j.History.Events {
		if e := &j.History.Events[i]; e.Kind == history.Return {
			e.Owner = ""
		}
	}
	j.finding = &checker.Finding{ID: checker.Wedge, At: 22 * time.Millisecond, Count: 1, Events: []int64{j.seqAt(22), j.seqAt(401)}}
	j.step("w1", "take lock", 10, 11, 11)
	j.step("w1", "renew lock", 299, 300, 300)
	j.want(t, "renewal-outlives-release")
}

func TestGrantThatNoServerHasGiven(t *testing.T) {
	j := judge(t, `
0 record n1 found
10-12 w1 acquire ok validity=900
20-22 w2 acquire ok validity=900
30-31 w1 release ok
40-41 w2 release ok
`)
	j.finding = &checker.Finding{ID: checker.DoubleGrant, At: 22 * time.Millisecond, Grants: []int64{1, 2}}
	first, second := j.step("w1", "take lock", 10, 11, 11), j.step("w2", "take lock", 20, 21, 21)
	j.want(t, "acquire-ignores-holder") // the scripts may have written what the record cannot read
	first.FoundNoKey = true
	j.want(t, "acquire-claims-too-much")
	first.FoundNoKey = false
	first.Idle, second.Idle = true, true
	j.want(t, "acquire-claims-too-much")
}

// Three bugs leave the key of an acquire that has its reply, and each has another fix.
func TestAcquireThatLeavesItsKey(t *testing.T) {
	for _, c := range []struct {
		result  string
		replied float64
		hits    []stepping.Hit
		name    string
	}{
		{"refused", 12, nil, "acquire-drops-grant"},
		{"unknown", 12, []stepping.Hit{{Kind: stepping.Lag}}, "acquire-outlives-lag"},
		{"unknown", 300, nil, "acquire-outlives-error"},
	} {
		j := judge(t, `
10-400 w1 acquire `+c.result+`
11 record n1 set w1 until=1011
300 record n2 found
420-421 w2 acquire refused
1011 record n1 expire owner=w1
1501 record n1 set w2 until=2501
1500-1502 w2 acquire ok
`)
		j.Hits = c.hits
		j.step("w1", "take lock", 10, 11, c.replied)
		j.want(t, c.name)
	}
}

// w1 releases the lock, and then the acquire of w2 fails. The key that blocks everybody may be that of w2.
func TestReleaseBeforeAFailedAcquireIsNotBlamed(t *testing.T) {
	j := judge(t, `
0 can {"several_keys":true}
10-12 w1 acquire ok
20-22 w1 release ok
30-40 w2 acquire unknown
600-601 w1 acquire refused
1200-1201 w1 acquire refused
9000-9001 w1 acquire refused
`)
	j.Can.SeveralKeys = true
	j.finding = &checker.Finding{ID: checker.Wedge, At: 22 * time.Millisecond, Count: 3, Events: []int64{j.seqAt(22), j.seqAt(9001)}}
	j.step("w1", "drop lock", 20, 21, 21)
	j.want(t, "release-leaves-lock")
	j.Hits = []stepping.Hit{{Kind: stepping.LostRequest, Op: 3}}
	j.want(t, "acquire-has-unknown-step")
}

// The failed acquire may have left the lock, or may have spoilt its client. Without a record, only a test tells.
func TestBlockageWithoutARecordGetsNoGuess(t *testing.T) {
	j := judge(t, `
0 can {"several_keys":true}
10-20 w1 acquire refused
600-601 w1 acquire refused
1200-1201 w1 acquire refused
9000-9001 w1 acquire refused
`)
	j.Can.SeveralKeys = true
	j.finding = &checker.Finding{ID: checker.Orphan, At: 20 * time.Millisecond, Events: []int64{j.seqAt(20), j.seqAt(1201)}}
	j.want(t, "acquire-has-unknown-step")
	j.step("w1", "take lock", 10, 11, -1)
	j.want(t, "acquire-outlives-error")
	got := Read(&j.Result).Failure(j.finding).Breaches()
	if last := got[len(got)-1]; last.Name != "acquire-has-unknown-step" || last.Rule != 0 || !last.AnswersTo("acquire-leaves-lock") {
		t.Errorf("after the tests, the blockage is %+v", last)
	}
}

// The retry of w1 keeps its turn, so the acquire of w2 waits until it times out.
func TestTriggerNamesTheWaitForATurn(t *testing.T) {
	for _, result := range []string{"unknown", "refused"} {
		t.Run(result, func(t *testing.T) { checkWaitForATurn(t, result) })
	}
}

func checkWaitForATurn(t *testing.T, result string) {
	j := judge(t, `
1-3 w1 acquire ok
2 record n1 set w1 until=1002
5-400 w1 release ok
6 record n1 delete w1
10-310 w2 acquire `+result+`
401 record n1 set w2 until=1401
420-421 w1 acquire refused
1401 record n1 expire owner=w2
1501 record n1 set w1 until=2501
1500-1502 w1 acquire ok
`)
	release := j.step("w1", "drop lock", 5, 6, 0)
	j.step("w2", "take lock", 10, 401, 401).Client = 1
	j.Hits = []stepping.Hit{{Kind: stepping.LostReply, During: history.Release, Op: release.Op}}
	want := "the connection breaks before the reply to one release, and one acquire is delayed for over 300 ms"
	if got := Read(&j.Result).Failure(j.finding).Trigger().Words; got != want {
		t.Error(got)
	}
}

// No log shows the readers, so each release is a suspect. The one that came late is the likeliest.
func TestLateReleaseIsTestedFirst(t *testing.T) {
	j := judge(t, `
0 can {"read":true}
10-12 w1 acquire ok mode=read
20-60 w1 release ok
70-72 w2 acquire ok mode=read
80-82 w1 acquire ok mode=read
90-92 w2 release ok
110-112 w3 acquire ok
120-121 w1 check ok
`)
	j.Can.Read = true
	late, retry := j.step("w1", "drop lock", 20, 100, -1), j.step("w1", "drop lock", 50, 51, 51)
	j.step("w2", "drop other", 90, 91, 91).Client = 1
	if retry.Op != late.Op {
		t.Fatal("the two copies belong to different calls")
	}
	j.want(t, "release-hits-next-hold")
}

// The wait of w1 has lasted for longer than a lease, but its hold has not.
func TestWaitIsNoPartOfALease(t *testing.T) {
	j := judge(t, `
0 can {"several_keys":true,"reentry":true,"wait":true}
10-2000 w1 acquire ok wait=4000
2010-2012 w1 reenter ok
2020-2060 w1 leave ok
2070-2072 w2 acquire ok
2080-2081 w1 check ok
`)
	j.Can.SeveralKeys = true
	j.step("w1", "take lock", 1990, 1991, 1991)
	j.step("w1", "drop lock", 2020, 2021, -1)
	j.step("w1", "drop lock", 2050, 2051, 2051)
	j.want(t, "release-runs-twice")
}

// The renewal has no reply when the lease ends. It comes just before the holder is asked.
func TestLossDuringAFaultThatHasEnded(t *testing.T) {
	j := judge(t, `
10-12 w1 acquire ok
11 record n1 set w1 until=1011
500 fault f1 delay start w1>n1
500 fault f1 delay proved w1>n1
1011 record n1 expire owner=w1
1100 fault f1 delay heal w1>n1
1100 fault f1 delay healed w1>n1
1200-1201 w1 check ok
`)
	j.step("w1", "renew lock", 500, 1100, 1100)
	j.want(t, "loss-goes-unnoticed")
}

// The lease of the dead w1 has ended long before the acquire of w2 leaves its key.
func TestTriggerLeavesOutAnEarlierDeath(t *testing.T) {
	j := judge(t, `
1-3 w1 acquire ok
2 record n1 set w1 until=1002
10 exit w1
1002 record n1 expire owner=w1
1200-1400 w2 acquire unknown
1201 record n1 set w2 until=2201
1420-1421 w3 acquire refused
2201 record n1 expire owner=w2
2501 record n1 set w3 until=3501
2500-2502 w3 acquire ok
`)
	take := j.step("w2", "take lock", 1200, 1201, -1)
	j.Hits = []stepping.Hit{{Kind: stepping.LostReply, During: history.Acquire, Op: take.Op, At: take.SentAt}}
	if got := Read(&j.Result).Failure(j.finding).Trigger().Kind; got != "a broken connection" {
		t.Errorf("it takes %s", got)
	}
}

// A script with a mistake fails each time, but the renewals do not stop.
func TestRenewalsThatTheServerRejects(t *testing.T) {
	for tries, name := range map[int]string{1: "renewal-stops-after-error", 2: "renewal-has-no-effect"} {
		j := judge(t, `
10-12 w1 acquire ok
11 record n1 set w1 until=1011
300 record n2 found
1011 record n1 expire owner=w1
1200-1201 w1 check ok
`)
		for n := range tries {
			at := float64(300 + 300*n)
			j.step("w1", "renew lock", at, at+1, at+1).Ran = false
		}
		j.step("w1", "DEL latch", 700, 701, 701).Name = "DEL"
		j.want(t, name)
	}
}

// A plain command removes the lock of another thread just as it removes that of another client.
func TestPlainCommandOnTheLockOfAnotherThread(t *testing.T) {
	j := judge(t, `
10-12 w2 acquire ok owner=first
11 record n1 set w2 until=1011 owner=first
1011 record n1 expire owner=first
1100-1102 w1 acquire ok owner=second validity=990
1101 record n1 set w1 until=2101 owner=second
1200-1202 w2 release ok
1201 record n1 delete w2 owner=second
1500-1501 w1 check ok validity=590
`)
	j.step("w1", "SET lock second", 1100, 1101, 1101)
	j.step("w2", "DEL lock", 1200, 1201, 1201).Name = "DEL"
	j.want(t, "del-ignores-owner")
}

// The acquire of w3 takes longer than its lease. It has no known command, as can happen if two threads share a client.
func TestSlowAcquireOfASemaphore(t *testing.T) {
	j := judge(t, `
0 can {"permits":2}
10-1400 w3 acquire ok
1401-1402 w1 acquire ok
1403-1404 w2 acquire ok
1405-1406 w1 check ok
1407-1408 w2 check ok
1409-1410 w3 check ok
`)
	j.want(t, "success-comes-too-late")
}

// w3 works for longer than its lease, but its renewals come on time.
func TestRenewalsThatKeepPace(t *testing.T) {
	j := judge(t, `
0 can {"permits":2}
10-12 w3 acquire ok
11 record n1 set w3 until=1011
800-801 w1 acquire ok
1100 record n1 extend w3 until=2100
1403-1404 w2 acquire ok
1405-1406 w1 check ok
1407-1408 w2 check ok
1409-1410 w3 check ok
`)
	j.Can.Permits = 2
	j.step("w3", "renew lock", 1099, 1100, 1100)
	j.want(t, "acquire-ignores-holder")
}

// The first lease of w1 is long, but w1 has released the lock. w2 fails for a reason of its own.
func TestLongLeaseThatWasRemoved(t *testing.T) {
	j := judge(t, `
10-13 w1 acquire ok
11 record n1 set w1 until=300011
12 record n1 extend w1 until=1012
20-22 w1 release ok
21 record n1 delete w1
100-101 w2 acquire unavailable
3000-3001 w2 acquire unavailable
6000-6001 w2 acquire unavailable
9000-9001 w2 acquire unavailable
`)
	j.step("w1", "take lock", 10, 11, 11)
	j.want(t, "acquire-fails-while-free")
}

// One thread renews all holds, and has ended at an error in the first.
func TestRenewalsThatStoppedInAnEarlierHold(t *testing.T) {
	for replied, name := range map[float64]string{-1: "renewal-stops-after-error", 301: "renewal-never-starts"} {
		j := judge(t, `
10-12 w1 acquire ok
11 record n1 set w1 until=1011
400-402 w1 release ok
401 record n1 delete w1
430-432 w1 acquire ok
431 record n1 set w1 until=1431
1431 record n1 expire owner=w1
1600-1601 w1 check ok
`)
		j.step("w1", "renew lock", 300, 300.5, replied)
		j.want(t, name)
	}
}

func TestFindingWithoutARuleGetsNoGuess(t *testing.T) {
	x := Read(&stepping.Result{History: &history.History{}}).Failure(&checker.Finding{ID: checker.LostUpdate, Words: "an update was lost"})
	if b := x.Breaches()[0]; b.Rule != 0 || b.Test != Unclear || !accept.IsName(b.Name) || b.Facts != "An update was lost." {
		t.Errorf("%+v", b)
	}
}

// w1 removes the lock of w2. Only a grant before the release of w2 makes two holders.
func TestSecondHolderIsShown(t *testing.T) {
	for release, shown := range map[string]bool{"1250-1251": false, "1400-1401": true} {
		j := judge(t, `
10-12 w1 acquire ok validity=990
11 record n1 set w1 until=1011
1011 record n1 expire owner=w1
1100-1102 w2 acquire ok validity=990
1101 record n1 set w2 until=2101
1200-1202 w1 release ok
1201 record n1 delete w1 owner=w2
1300-1302 w3 acquire ok validity=990
1301 record n1 set w3 until=2301
`+release+` w2 release lost
`)
		if x := Read(&j.Result).Failure(j.finding); x.ID != checker.ForeignRelease || (x.SecondHolder() != 0) != shown || x.Loss() == 0 {
			t.Errorf("%s with a release at %s: second holder at %d, loss at %d", x.ID, release, x.SecondHolder(), x.Loss())
		}
	}
}

func TestRivalThatProlongsADeadHoldTakesADeath(t *testing.T) {
	j := judge(t, `
10-12 w1 acquire ok
11 record n1 set w1 until=1011
20 exit w1
600-602 w2 acquire refused
601 record n1 extend w1 until=1601 by=w2
`)
	j.finding = &checker.Finding{ID: checker.Wedge, At: time.Second}
	j.step("w1", "first try", 10, 11, 11.5)
	j.step("w2", "other try", 600, 601, 601.5)
	if got := Read(&j.Result).Failure(j.finding).Trigger().Words; got != "a client dies" {
		t.Errorf("it takes %s", got)
	}
}

func TestKeyWithoutExpiryMayHaveItsLeaseInItsValue(t *testing.T) {
	j := judge(t, `
10-500 w1 acquire unknown
11 record n1 set w1
600-602 w2 acquire refused
1200-1202 w2 acquire ok
1201 record n1 set w2
`)
	j.finding = &checker.Finding{ID: checker.Orphan, At: 500 * time.Millisecond, Lasted: 1100 * time.Millisecond}
	j.step("w1", "SETNX", 10, 11, 0)
	j.want(t, "acquire-sets-long-lease")
	j.step("w2", "GETSET", 1200, 1201, 1201.5).Client = 1
	j.want(t, "acquire-outlives-error")
}

func TestEachNameCanBeAccepted(t *testing.T) {
	for _, r := range table {
		if name := strings.Replace(r.name, "%", "release", 1); !accept.IsName(name) || !accept.IsName(nameOf("release", r.fact)) {
			t.Errorf("package accept lacks the ending of %s", name)
		}
	}
}
