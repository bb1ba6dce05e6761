// Checks with Porcupine that each history in a file is linearizable. tests/system/history.py writes the file.
//
// It prints a line of JSON for each history that is not, and explains the first ones, also as HTML beside the file.
package main

import (
	"encoding/json"
	"io"
	"log"
	"math"
	"os"
	"path/filepath"
	"time"

	"github.com/anishathalye/porcupine"
)

const (
	patience      = time.Minute // for one history
	mostExplained = 10
)

type history struct {
	Tag        string
	IsOrdered  bool `json:"is_ordered"` // the operations of each client take effect in the order of this list
	Operations []operation
}

// intervals leaves an operation with an unknown outcome open. Its place after all others means that it never took effect.
func (h history) intervals() (all []porcupine.Operation) {
	answered := map[int]int{}
	for _, o := range h.Operations {
		o.isOrdered, o.place = h.IsOrdered, answered[o.Client]
		end := int64(math.MaxInt64 - 1)
		if o.Replies != nil {
			end = o.End
			answered[o.Client]++
		}
		all = append(all, porcupine.Operation{ClientId: o.Client, Input: &o, Call: o.Call, Return: end})
	}
	return all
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
	input, output, findings := json.NewDecoder(file), json.NewEncoder(os.Stdout), 0
	input.DisallowUnknownFields() // a misspelled field would make each outcome unknown, and each history pass
	for {
		var h history
		if err = input.Decode(&h); err == io.EOF {
			return
		}
		must(err)
		verdict := porcupine.CheckOperationsTimeout(model, h.intervals(), patience)
		if verdict == porcupine.Ok {
			continue
		}
		explanation := ""
		if findings++; findings <= mostExplained {
			if verdict == porcupine.Illegal {
				h = shrink(h)
			}
			_, info := porcupine.CheckOperationsVerbose(model, h.intervals(), patience)
			explanation = explain(h, info)
			must(porcupine.VisualizePath(model, info, filepath.Join(filepath.Dir(os.Args[1]), h.Tag+".html")))
		}
		must(output.Encode(map[string]any{"tag": h.Tag, "verdict": verdict, "explanation": explanation}))
	}
}
