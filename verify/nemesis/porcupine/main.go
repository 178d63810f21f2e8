// Checks registers with Porcupine. Standard input is a JSON array of operations, as verify/nemesis/porcupine.ts describes them.
// Standard output is an array with each register that is not linearizable, or for which the search took too long.
package main

import (
	"encoding/json"
	"log"
	"math"
	"os"
	"time"

	"github.com/anishathalye/porcupine"
)

type operation struct {
	F, Key  string
	In, Out any
	Invoke  float64
	Return  *float64
}

var register = porcupine.Model{
	Init: func() any { return 0.0 },
	Step: func(value, input, _ any) (bool, any) {
		op := input.(operation)
		switch op.F {
		case "write":
			return true, op.In
		case "read":
			return value == op.Out, value
		}
		numbers := op.In.([]any)
		if value == numbers[0] {
			return op.Out != false, numbers[1]
		}
		return op.Out != true, value
	},
}

func main() {
	var operations []operation
	if err := json.NewDecoder(os.Stdin).Decode(&operations); err != nil {
		log.Fatal(err)
	}
	byKey := map[string][]porcupine.Operation{}
	for _, op := range operations {
		// The times are milliseconds with fractions, and Porcupine takes integers.
		returned := int64(math.MaxInt64)
		if op.Return != nil {
			returned = int64(*op.Return * 1000)
		}
		byKey[op.Key] = append(byKey[op.Key], porcupine.Operation{Input: op, Call: int64(op.Invoke * 1000), Return: returned})
	}
	found := []map[string]string{}
	for key, history := range byKey {
		if verdict := porcupine.CheckOperationsTimeout(register, history, 5*time.Minute); verdict != porcupine.Ok {
			found = append(found, map[string]string{"key": key, "verdict": string(verdict)})
		}
	}
	if err := json.NewEncoder(os.Stdout).Encode(found); err != nil {
		log.Fatal(err)
	}
}
