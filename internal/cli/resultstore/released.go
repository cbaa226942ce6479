package resultstore

import "lockchaos/internal/engine/results"

// upgradeGap sets the facts that releases up to 0.11.0 saved only in the words of the gap.
func upgradeGap(call *results.Result) {
	call.Unended = call.Unended || call.Gap == "it has not ended: it is still running, or was killed"
	for _, p := range call.Parts {
		call.GapInPart = call.GapInPart || call.Gap == p.Title()+": "+p.Gap
	}
}
