package runtime

import (
	"math"
	"strconv"
)

// wireScale converts between the raw number on the wire and the physical value that programs see, which is
// (raw*times + plus) / over. Encoders write the raw numbers from least to most.
type wireScale struct {
	times, plus, over, least, most float64
}

// FromRaw returns the physical value that a decoder gives for a raw number. It does not check that the type has this number.
func (s *wireScale) FromRaw(raw int64) float64 {
	return s.physical(float64(raw))
}

// ToRaw returns the raw number that an encoder writes for a physical value: the nearest, and of two that are equally
// near the one further from 0. For a decoded value it is the number that the frame had. The error is a *WireError
// for NaN, infinities and values that are out of range.
func (s *wireScale) ToRaw(value float64) (int64, error) {
	raw, fits := s.fitted(value)
	if !fits {
		return 0, s.refusal("value", 0, value)
	}
	return raw, nil
}

// The conversions of products to float64 round them. Without these, compilers for some processors fuse the product
// with the sum, which gives other bits than the other languages.
func (s *wireScale) physical(raw float64) float64 {
	return (float64(raw*s.times) + s.plus) / s.over
}

func (s *wireScale) nearest(value float64) float64 {
	below := math.Floor((float64(value*s.over) - s.plus) / s.times)
	// The quotient would miss halves such as 1.005, whose float is a little less.
	half := s.physical(below + 0.5)
	if value == half && below >= 0 || value != half && (value > half) == (s.times > 0) {
		return below + 1
	}
	return below
}

func (s *wireScale) fitted(value float64) (raw int64, fits bool) {
	if nearest := s.nearest(value); nearest >= s.least && nearest <= s.most {
		return int64(nearest), true
	}
	return 0, false
}

// refusal returns the error for a value that does not fit.
func (s *wireScale) refusal(path string, offset int, value float64) *WireError {
	shown := func(number float64) string { return strconv.FormatFloat(number, 'g', -1, 64) }
	if math.IsNaN(value) || math.IsInf(value, 0) {
		return invalidValue(path, offset, shown(value), "a finite number")
	}
	limit := s.physical(s.most)
	if s.nearest(value) < s.least {
		limit = s.physical(s.least)
	}
	if value < limit {
		return outOfRange(path, offset, shown(value), "the smallest is "+shown(limit))
	}
	return outOfRange(path, offset, shown(value), "the largest is "+shown(limit))
}
