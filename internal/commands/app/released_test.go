package app

import (
	"encoding/json"
	"testing"
)

// Up to 0.11.0, only the name of a stop showed the crossed order.
func TestSavedComparisonKeepsItsCrossedStops(t *testing.T) {
	var c Comparison
	if err := json.Unmarshal([]byte(`{"stops": [{"at": "with both copies before UPDATE a"}, {"at": "before UPDATE a"}]}`), &c); err != nil {
		t.Fatal(err)
	}
	if !c.Stops[0].Crossed || c.Stops[1].Crossed {
		t.Errorf("%+v", c.Stops)
	}
}
