package deployment

import "testing"

func TestGroupsThatMayNotFailOverAsOursDoes(t *testing.T) {
	for text, want := range map[string]Group{
		"sentinel": {},
		"sentinel:num-other-sentinels=2:quorum=2": {},
		"sentinel:num-other-sentinels=2:quorum=1": {},
		"single:num-other-sentinels=4":            {},
		"sentinel:num-other-sentinels=4:quorum=2": {Sentinels: 5, Needed: 3},
		"sentinel:num-other-sentinels=4:quorum=4": {Sentinels: 5, Needed: 4},
		"sentinel:num-other-sentinels=3":          {Sentinels: 4, Needed: 3},
		"sentinel:num-other-sentinels=2:quorum=3": {Sentinels: 3, Needed: 3},
		"sentinel:num-other-sentinels=1:quorum=1": {Sentinels: 2, Needed: 2},
		"sentinel:num-other-sentinels=0:quorum=2": {Sentinels: 1, Needed: 2},
		"sentinel:quorum=3":                       {Needed: 3},
		"sentinel:num-slaves=0":                   {HasNoReplica: true},
		"sentinel:replica-priority=0":             {AgainstPromotion: "replica-priority 0"},
		"cluster:cluster-replica-no-failover=yes": {AgainstPromotion: "cluster-replica-no-failover yes"},
	} {
		c, err := parse(text, usual)
		if err != nil {
			t.Fatal(err)
		}
		if got := c.Group(); (got == nil) != (want == Group{}) || got != nil && *got != want {
			t.Errorf("%s: %+v, expected %+v", text, got, want)
		}
	}
}
