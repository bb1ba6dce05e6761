// Checks with Porcupine that each history in a file is linearizable. tests/system/history.py writes the file.
//
// It prints a line of JSON for each history that is not, and draws the first ones as HTML beside the file.
package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"
)

const (
	patience     = time.Minute // for one history
	mostPictures = 10
	shown        = 6 // operations on each side of the point where a history stops fitting
)

type history struct {
	Tag        string
	Operations []operation
}

// intervals leaves an operation with an unknown outcome open. Its place after all others means that it never took effect.
func (h history) intervals() (all []porcupine.Operation) {
	for _, o := range h.Operations {
		end := o.End
		if o.Replies == nil {
			end = math.MaxInt64 - 1
		}
		all = append(all, porcupine.Operation{ClientId: o.Client, Input: o, Call: o.Call, Return: end})
	}
	return all
}

// explain shows the end of the longest order that fits the model, the keys after it, and the next operations.
func explain(h history, info porcupine.LinearizationInfo) string {
	var longest []int
	for _, order := range info.PartialLinearizations()[0] {
		if len(order) > len(longest) {
			longest = order
		}
	}
	lines, state := []string{"the longest order that fits ends with"}, model.Init()
	for place, index := range longest {
		_, state = step(state, h.Operations[index], nil)
		if place >= len(longest)-shown {
			lines = append(lines, "  "+h.Operations[index].String())
		}
	}
	lines = append(lines, fmt.Sprintf("the keys are then %q, and none of these can come next", state))
	var rest []operation
	for index, o := range h.Operations {
		if !slices.Contains(longest, index) {
			rest = append(rest, o)
		}
	}
	slices.SortFunc(rest, func(one, other operation) int { return cmp.Compare(one.Call, other.Call) })
	for _, o := range rest[:min(shown, len(rest))] {
		lines = append(lines, "  "+o.String())
	}
	return strings.Join(lines, "\n")
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: history-checker FILE")
	}
	file, err := os.Open(os.Args[1])
	must(err)
	input, output, pictures := json.NewDecoder(file), json.NewEncoder(os.Stdout), 0
	input.DisallowUnknownFields() // a misspelled field would make each outcome unknown, and each history pass
	for {
		var h history
		if err = input.Decode(&h); err == io.EOF {
			return
		}
		must(err)
		verdict, info := porcupine.CheckOperationsVerbose(model, h.intervals(), patience)
		if verdict == porcupine.Ok {
			continue
		}
		must(output.Encode(map[string]any{"tag": h.Tag, "verdict": verdict, "explanation": explain(h, info)}))
		if pictures++; pictures <= mostPictures {
			must(porcupine.VisualizePath(model, info, filepath.Join(filepath.Dir(os.Args[1]), h.Tag+".html")))
		}
	}
}
