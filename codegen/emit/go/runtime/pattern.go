package runtime

import "slices"

// patternProgram is for a backtracking matcher. It checks patterns that the package regexp cannot compile.
type patternProgram struct {
	registers int
	steps     []patternStep
}

type patternStep struct {
	name     string
	operands []int
}

// MatchString says whether the whole text matches.
func (p patternProgram) MatchString(text string) bool {
	return p.run([]rune(text), 0, 0, slices.Repeat([]int{-1}, p.registers))
}

func (p patternProgram) run(text []rune, step, at int, registers []int) bool {
	// What to try after a failure: a step with its position, or the complement of a register with its earlier value.
	stack := [][2]int{{step, at}}
	store := func(register, value int) {
		stack = append(stack, [2]int{^register, registers[register]})
		registers[register] = value
	}
	for len(stack) > 0 {
		step, at = stack[len(stack)-1][0], stack[len(stack)-1][1]
		stack = stack[:len(stack)-1]
		if step < 0 {
			registers[^step] = at
		}
		for step >= 0 && at >= 0 {
			name, operands := p.steps[step].name, p.steps[step].operands
			step++
			switch name {
			case "character":
				at = patternCharacter(text, at, operands[0], operands[1:])
			case "fork":
				stack = append(stack, [2]int{operands[0], at})
			case "jump":
				step = operands[0]
			case "mark":
				store(operands[0], at)
			case "store":
				store(operands[0], operands[1])
			case "repeat":
				count, least, most, isLazy, other := registers[operands[0]], operands[1], operands[2], operands[3] != 0, operands[4]
				if count == most {
					step = other
				} else if count >= least {
					if isLazy {
						step, other = other, step
					}
					stack = append(stack, [2]int{other, at})
				}
			case "again":
				counter, least, start := operands[0], operands[1], operands[2]
				if registers[counter] >= least && registers[start] == at {
					at = -1
				}
				store(counter, registers[counter]+1)
				step = operands[3]
			case "look":
				inner := slices.Clone(registers)
				if p.run(text, step, at, inner) == (operands[0] != 0) {
					at = -1
				}
				for register, value := range inner {
					if value != registers[register] {
						store(register, value)
					}
				}
				step = operands[1]
			case "same":
				at = patternCapture(text, at, operands[0], registers[operands[1]], registers[operands[2]])
			default:
				return true
			}
		}
	}
	return false
}

// patternCharacter returns the position after one character, or -1. The ends of the ranges ascend.
func patternCharacter(text []rune, at, direction int, ranges []int) int {
	index := min(at, at+direction)
	if index < 0 || index >= len(text) {
		return -1
	}
	if found, isEnd := slices.BinarySearch(ranges, int(text[index])); isEnd || found%2 == 1 {
		return at + direction
	}
	return -1
}

// patternCapture returns the position after what a group has captured, or -1. A group that has not matched is empty.
func patternCapture(text []rune, at, direction, start, end int) int {
	if start < 0 || end < 0 {
		return at
	}
	next := at + direction*(end-start)
	if next < 0 || next > len(text) || !slices.Equal(text[min(at, next):max(at, next)], text[start:end]) {
		return -1
	}
	return next
}
