package serve

import (
	"slices"

	"lockchaos/report"
	"lockchaos/results"
)

// strip shows the status of a result, or of one of its parts, over time.
type strip struct {
	Title string
	Marks []mark // the oldest first
}

// mark is one status in a strip. It is empty if that result lacks the part.
type mark struct {
	Status      results.Status
	Words, Link string
}

// strips returns a strip for the whole results, and one for each of their parts.
func strips(points []point) []strip {
	all := []strip{{Title: "result", Marks: make([]mark, len(points))}}
	for age, p := range points {
		markOf := func(r *results.Result) mark {
			return mark{r.Status(), when(p.When) + ": " + report.StatusWord(r.Status()) + ". " + report.AnswerWords(r), p.Link}
		}
		at := len(points) - 1 - age
		all[0].Marks[at] = markOf(p.Result)
		for _, part := range p.Result.Parts {
			i := slices.IndexFunc(all, func(s strip) bool { return s.Title == part.Title() })
			if i < 0 {
				i, all = len(all), append(all, strip{part.Title(), make([]mark, len(points))})
			}
			all[i].Marks[at] = markOf(part)
		}
	}
	return all
}
