// Tells in a few lines why a history is not linearizable.
package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"
)

const (
	shownBefore, shownOfEachClient = 10, 4 // operations before and after the point where a history stops fitting
	shrinkingTime, timeOfOneTry    = 5 * time.Second, 300 * time.Millisecond
)

// shrink leaves out the reads that an illegal history does not need. Without a read, a legal history stays legal.
func shrink(h history) history {
	end := time.Now().Add(shrinkingTime)
	for size := len(h.Operations); size > 0; size /= 2 {
		for stop := len(h.Operations); stop > 0 && time.Now().Before(end); stop -= size {
			start, shorter := max(0, stop-size), h
			kept := slices.DeleteFunc(slices.Clone(h.Operations[start:stop]), func(o operation) bool { return o.OnlyReads })
			shorter.Operations = slices.Concat(h.Operations[:start], kept, h.Operations[stop:])
			if len(kept) < stop-start &&
				porcupine.CheckOperationsTimeout(model, shorter.intervals(), timeOfOneTry) == porcupine.Illegal {
				h = shorter
			}
		}
	}
	return h
}

// explain shows the end of the longest order that fits the model, the keys after it, and each client's next operations.
func explain(h history, info porcupine.LinearizationInfo) string {
	var longest []int
	for _, order := range info.PartialLinearizations()[0] {
		if len(order) > len(longest) {
			longest = order
		}
	}
	lines, state, all := []string{"the longest order that fits ends with"}, model.Init(), h.intervals()
	for place, index := range longest {
		_, state = step(state, all[index].Input, nil)
		if place >= len(longest)-shownBefore {
			lines = append(lines, "  "+h.Operations[index].String())
		}
	}
	lines = append(lines, fmt.Sprintf("the keys are then %v, and no client can go on", state.(server).keys))
	var rest []porcupine.Operation
	for index, o := range all {
		if !slices.Contains(longest, index) {
			rest = append(rest, o)
		}
	}
	if len(rest) == 0 { // the time ran out at the very end
		return strings.Join(lines, "\n")
	}
	// An operation that began after this reply cannot come next.
	firstReply := slices.MinFunc(rest, func(one, other porcupine.Operation) int { return cmp.Compare(one.Return, other.Return) }).Return
	slices.SortStableFunc(rest, func(one, other porcupine.Operation) int {
		return cmp.Or(cmp.Compare(one.ClientId, other.ClientId), cmp.Compare(one.Call, other.Call))
	})
	shown := map[int]int{}
	for _, o := range rest {
		if shown[o.ClientId]++; shown[o.ClientId] == 1 || shown[o.ClientId] <= shownOfEachClient && o.Call <= firstReply {
			lines = append(lines, "  "+o.Input.(*operation).String())
		}
	}
	return strings.Join(lines, "\n")
}
