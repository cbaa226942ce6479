package faults

import (
	"lockchaos/internal/history"
)

var evict = Kind{
	Name: "evict", Noun: "an eviction", About: "fills the memory of a lock server until its keys are evicted, least recently used first",
	Effects: []string{history.LosesState},
	Nodes:   true, Data: true, Heals: true,
	Changes: "keys and memory settings",
	holds:   []property{memory}, needs: queryNeeds, endQueries: true,
	make: func(c Controls, s Spec, _ string) Fault { return lasting{instant{s.Nodes, c.EvictKeys}, c.FreeMemory} },
}
