package runtime

import (
	"bytes"
	"cmp"
	"io"
)

// This file finds the next frame of a damaged stream, by the rules of hawser's frame-walk.ts and frame-search.ts. The search
// tries every place, joins frames that follow one another to chains, and believes the first chain with 6 points.
// A payload can hold valid frames, so it holds what it believes while earlier frames with 16 checked bits are open.

const (
	wireStreamCandidates     = 4096
	wireStreamCandidateBytes = 4 << 20
	wireStreamUnmeasured     = 4096
	wireStreamAhead          = 128 << 10
	wireStreamJudgedTimes    = 16
	wireStreamPoints         = 6
	wireStreamKeptFrames     = 8
	wireStreamCrowdMax       = 64
	wireStreamFirstPatience  = 1024
	wireStreamOverrun        = "the length of the frame there leads into other frames"
)

// wireStreamWalk takes each byte of a stream as a part of a message, or reports it as skipped.
type wireStreamWalk struct {
	*wireStream

	family *wireStreamFamily

	limit, confirmed, lostAt, judged, pausedAt int64

	// patience is the size of the largest frame around a chain that the search waits for. The bytes before doubt may be
	// the payload of a larger one.
	patience, doubt int64

	starts map[int64]*wireStreamStart

	// search is set while the next byte is not known to begin a frame. within searches within an unfinished frame.
	search, within *wireStreamSearch

	cause string

	isReaderPlace, hasFrames bool
}

// wireStreamStart is a place at which a frame may begin.
type wireStreamStart struct {
	finder wireStream

	place int64

	next int

	err error

	isChecked bool
}

// wireStreamMore stops a measurement that needs more bytes.
type wireStreamMore struct{ error }

func (w *wireStreamWalk) end() int64 { return w.count }

func (w *wireStreamWalk) between(start, end int64) []byte {
	return w.data[min(end, max(start, w.offset()))-w.offset() : end-w.offset() : end-w.offset()]
}

func (w *wireStreamWalk) newStart(place, maxSize int64) *wireStreamStart {
	return &wireStreamStart{finder: wireStream{size: -1, maxSize: maxSize}, place: place}
}

// measure returns the size of the frame, or -1. It goes on where it has stopped.
func (w *wireStreamWalk) measure(start *wireStreamStart, end int64) int64 {
	finder := &start.finder
	for finder.size == -1 && start.err == nil && start.place < end {
		finder.data, finder.readErr = w.between(start.place, end), wireStreamMore{}
		next, err := finder.step(&w.family.steps[start.next], start.next+1)
		if err == (wireStreamMore{}) {
			break
		}
		start.next, start.err = next, err
	}
	finder.data = nil
	return finder.size
}

// look says what begins at a place. A frame that is neither valid nor unfinished has an error.
func (w *wireStreamWalk) look(place int64) (size int64, isUnfinished bool, err error) {
	start := w.starts[place]
	if start == nil {
		start = w.newStart(place, w.limit)
		w.starts[place] = start
	}
	if size = w.measure(start, w.end()); size == -1 || place+size > w.end() {
		return size, start.err == nil, start.err
	}
	if !start.isChecked {
		_, start.err = w.family.check(w.between(place, place+size))
		start.isChecked = true
	}
	return size, false, start.err
}

// nextFrame returns the next valid frame.
func (w *wireStreamWalk) nextFrame(family *wireStreamFamily, maxSize int64, onSkip wireStreamSkip) ([]byte, error) {
	if family != w.family || maxSize != w.limit {
		w.family, w.limit, w.starts, w.within, w.confirmed = family, maxSize, map[int64]*wireStreamStart{}, nil, 0
		if w.search != nil {
			w.search = w.newSearch(w.offset(), w.isReaderPlace && w.lostAt == w.offset(), -1)
		}
	}
	for {
		if frame := w.decide(onSkip); frame != nil {
			return frame, nil
		}
		if w.isEnded {
			w.drop(int64(len(w.data)))
			w.endLoss(false, onSkip)
			w.isEnded = false
			return nil, io.EOF
		}
		if w.isPaused {
			w.pausedAt = w.end()
		}
		if err := w.more(); err != nil {
			return nil, err
		}
	}
}

// decide returns nil if it needs more bytes.
func (w *wireStreamWalk) decide(onSkip wireStreamSkip) []byte {
	for len(w.data) > 0 {
		offset := w.offset()
		if w.search != nil {
			found, isFound := w.search.find(w.end())
			if !isFound && w.hasFrameBetweenPauses() {
				found, isFound = wireStreamChain{start: w.pausedAt, end: w.end()}, true
			}
			if !isFound {
				w.drop(max(0, w.search.next-w.search.kept-offset))
				return nil
			}
			w.drop(max(0, found.start-offset))
			w.confirmed = found.end
			w.endLoss(true, onSkip)
			continue
		}
		size, isUnfinished, err := w.look(offset)
		if err == nil && !isUnfinished {
			if offset < w.confirmed || w.isWhole(size) {
				frame := w.between(offset, offset+size)
				w.hasFrames = true
				w.drop(size)
				return frame
			}
		} else if isUnfinished && !w.isEnded {
			if !w.holdsUpFrames() {
				return nil
			}
			w.lose(false, wireStreamOverrun)
		} else {
			problem := "the bytes end within a frame"
			if err != nil {
				problem = err.Error()
			}
			if size = w.measure(w.newStart(offset, maxSafe), w.end()); offset >= w.confirmed || size == -1 || offset+size > w.end() {
				w.lose(true, problem)
			} else {
				w.drop(size)
				onSkip(size, offset, problem)
			}
		}
	}
	return nil
}

func (w *wireStreamWalk) holdsUpFrames() bool {
	if !w.isPaused || len(w.data) > wireStreamAhead {
		return false
	}
	if w.within == nil {
		w.within = w.newSearch(w.offset()+1, false, -1)
	}
	_, isFound := w.within.find(w.end())
	return isFound || w.hasFrameBetweenPauses()
}

// hasFrameBetweenPauses says whether one short listed frame is all that came since the last pause. Noise seldom looks so.
func (w *wireStreamWalk) hasFrameBetweenPauses() bool {
	size := w.end() - w.pausedAt
	if !(w.isPaused || w.isEnded) || w.pausedAt < w.offset() || size == 0 || size > 4 {
		return false
	}
	if w.measure(w.newStart(w.pausedAt, w.limit), w.end()) != size {
		return false
	}
	isUnlisted, err := w.family.check(w.between(w.pausedAt, w.end()))
	return err == nil && !isUnlisted
}

// isWhole judges a valid frame by what follows it, and begins a search if that speaks against the frame.
func (w *wireStreamWalk) isWhole(size int64) bool {
	offset := w.offset()
	for index, at := 0, offset+size; index < 8 && at < w.end() && w.family.checkedBits < 32; index++ {
		next, isUnfinished, err := w.look(at)
		if isValid := err == nil && !isUnfinished; isValid && next <= 2 {
			at += next
			continue
		} else if isValid || (isUnfinished && !w.isEnded) {
			break
		}
		if size > 2 {
			// Where damage is dense the search looks less far, so that the work stays linear.
			reach := min(wireStreamAhead, wireStreamJudgedTimes*(wireStreamAhead+offset)-w.judged)
			w.judged += reach
			search := w.newSearch(offset+max(1, size-reach), false, offset+size)
			if _, isFound := search.find(min(offset+size+reach, w.end())); isFound {
				w.lose(false, wireStreamOverrun)
			}
		} else if !isUnfinished || !w.hasFrames || w.end()-at >= wireStreamAhead {
			w.lose(true, "no frame follows the short one there, which may be chance")
		}
		break
	}
	return w.search == nil
}

func (w *wireStreamWalk) lose(isReaderPlace bool, cause string) {
	if w.offset() < w.doubt {
		w.patience = min(max(wireStreamFirstPatience, 2*w.patience), wireStreamCandidateBytes)
	} else if w.family.checkedBits > 8*len(w.family.marker) {
		w.patience = wireStreamFirstPatience
	} else {
		// Without a checksum a frame that was cut short is valid too, and would swallow the next ones.
		w.patience = 1
	}
	if w.lostAt = w.offset(); w.lostAt < w.confirmed || !isReaderPlace {
		w.search = w.newSearch(w.lostAt+1, false, -1)
	} else {
		w.search = w.newSearch(w.lostAt, true, -1)
	}
	w.cause, w.isReaderPlace, w.confirmed = cause, isReaderPlace, 0
}

func (w *wireStreamWalk) endLoss(hasFound bool, onSkip wireStreamSkip) {
	count, wasLost := w.offset()-w.lostAt, w.search != nil
	if w.search = nil; w.isReaderPlace && hasFound && count == 1 {
		w.cause = "it stands alone before the next frame"
	}
	if wasLost && count > 0 {
		onSkip(count, w.lostAt, w.cause)
	}
}

func (w *wireStreamWalk) drop(count int64) {
	w.data, w.within = w.data[count:], nil
	for place := range w.starts {
		if place < w.offset() {
			delete(w.starts, place)
		}
	}
}

// wireStreamChain is frames that follow one another. reader is 1 if the frames before them have led to the first.
type wireStreamChain struct {
	start, end int64

	reader, points, weak, refused int

	// run is the search's run at the chain's end, while the chain waits for its next frame.
	run wireStreamRun
}

// wireStreamRun is heartbeats or unlisted frames that follow one another. They earn no points.
type wireStreamRun struct{ start, weight int64 }

func (c wireStreamChain) isBetter(other wireStreamChain) bool {
	return cmp.Or(c.points-other.points, c.reader-other.reader, other.refused-c.refused, cmp.Compare(other.start, c.start)) > 0
}

// wireStreamCandidate is a frame that may follow a chain.
type wireStreamCandidate struct {
	before wireStreamChain

	start *wireStreamStart
}

// wireStreamSearch looks for a chain. If across is not -1, the chain must begin before this place, and cross it.
type wireStreamSearch struct {
	walk *wireStreamWalk

	// kept counts the bytes before next that the search keeps.
	next, across, kept int64

	arrived, held *wireStreamChain

	// A frame that begins before heldFrom can replace the held chain. Those that end up to checked are decoded.
	heldFrom, checked int64

	// run is the heaviest one that ends at next.
	run wireStreamRun

	// crowd is above 0 where unlisted frames end at more than half of the places, so that any bytes would make a run.
	crowd int

	isCrowded bool

	// waiting has the chains by the end of the frame behind them. opened numbers these ends, because a map has no order.
	waiting map[int64][]wireStreamChain

	opened map[int64]int

	openings int

	unmeasured []wireStreamCandidate
}

func (w *wireStreamWalk) newSearch(from int64, isReaderPlace bool, across int64) *wireStreamSearch {
	s := &wireStreamSearch{walk: w, next: from, across: across, waiting: map[int64][]wireStreamChain{}, opened: map[int64]int{}}
	s.kept = min(wireStreamCandidateBytes, wireStreamKeptFrames*min(w.limit, wireStreamCandidateBytes)+wireStreamRunWeight)
	if isReaderPlace {
		s.arrived = &wireStreamChain{start: from, end: from, reader: 1}
	}
	return s
}

func (s *wireStreamSearch) find(limit int64) (found wireStreamChain, isFound bool) {
	unmeasured := s.unmeasured
	s.unmeasured = nil
	for _, candidate := range unmeasured {
		s.measure(candidate, limit)
	}
	if s.held != nil {
		return s.settle(limit)
	}
	for s.next < limit && (s.across == -1 || s.next < s.across || s.arrived != nil || len(s.waiting) > 0) {
		if s.across == -1 || s.next < s.across || (s.next > s.across && s.arrived != nil) {
			s.tryPlace(limit)
		}
		s.next++
		s.arrived, s.run, s.isCrowded = nil, wireStreamRun{}, s.crowd > 0
		var lastStart int64
		for _, before := range s.waiting[s.next] {
			chain, goesOn := s.longer(before)
			chain.start = s.keptStart(chain.start, before.end)
			if goesOn && (s.arrived == nil || chain.isBetter(*s.arrived)) {
				s.arrived, lastStart = &chain, before.end
			}
		}
		s.crowd = max(-wireStreamCrowdMax, min(wireStreamCrowdMax, s.crowd-1))
		delete(s.waiting, s.next)
		delete(s.opened, s.next)
		if s.arrived != nil && s.isBelieved(*s.arrived, 0) {
			return s.hold(*s.arrived, lastStart, limit)
		}
		if s.run.weight >= wireStreamRunWeight && s.across == -1 {
			return s.hold(s.chainOfRun(), s.run.start, limit)
		}
	}
	if w := s.walk; limit < w.end() || !(w.isPaused || w.isEnded) {
		return found, false
	}
	if last := s.arrived; last != nil && last.end > last.start && (last.reader == 1 || s.isBelieved(*last, 4)) {
		return *last, true
	}
	if !s.walk.isEnded {
		return found, false
	}
	first := s.openings + 1
	consider := func(chain wireStreamChain, order int) {
		if order < first && chain.start >= s.next-s.kept && s.isBelieved(chain, 2) {
			found, isFound, first = chain, true, order
		}
	}
	for end, chains := range s.waiting {
		for _, chain := range chains {
			consider(chain, s.opened[end])
		}
	}
	for _, candidate := range s.unmeasured {
		consider(candidate.before, s.openings)
	}
	return found, isFound
}

func (s *wireStreamSearch) hold(chain wireStreamChain, from, limit int64) (wireStreamChain, bool) {
	if s != s.walk.search || s.walk.family.checkedBits < 16 {
		return chain, true
	}
	s.held, s.heldFrom, s.checked = &chain, from, s.next
	return s.settle(limit)
}

// settle returns the held chain, or the frame around it, and whether no earlier frame is awaited.
func (s *wireStreamSearch) settle(limit int64) (wireStreamChain, bool) {
	w, from, firstOpen := s.walk, s.heldFrom, limit
	sizeMax := min(w.limit, wireStreamCandidateBytes)
	consider := func(before wireStreamChain, leastEnd, mostEnd int64) {
		switch place := before.end; {
		case place >= from || leastEnd-place > sizeMax:
		case leastEnd-place > w.patience:
			w.doubt = max(w.doubt, mostEnd)
		case leastEnd > limit:
			firstOpen = min(firstOpen, place)
		case leastEnd > s.checked && place < s.heldFrom:
			isUnlisted, err := w.family.check(w.between(place, leastEnd))
			if err == nil && !(isUnlisted && bytes.HasPrefix(w.family.marker, []byte{0})) {
				s.held, s.heldFrom = &wireStreamChain{start: s.keptStart(before.start, place), end: leastEnd}, place
			}
		}
	}
	for end, chains := range s.waiting {
		for _, before := range chains {
			consider(before, end, end)
		}
	}
	for _, candidate := range s.unmeasured {
		consider(candidate.before, limit+1, candidate.before.end+sizeMax)
	}
	s.checked = limit
	return *s.held, firstOpen >= s.heldFrom || w.isPaused || w.isEnded
}

// wireStreamRunWeight is the weight at which a search believes a run.
const wireStreamRunWeight = 128

// keptStart moves a start whose bytes are gone. Its frames still show where the later ones begin.
func (s *wireStreamSearch) keptStart(start, lastStart int64) int64 {
	if start >= s.next-s.kept {
		return start
	}
	if lastStart >= s.next-s.kept {
		return lastStart
	}
	return s.next
}

func (s *wireStreamSearch) lengthenRun(before wireStreamChain, isUnlisted bool) {
	size, bits := s.next-before.end, int64(s.walk.family.checkedBits)
	run := wireStreamRun{before.end, size}
	switch {
	case isUnlisted && bits > 0:
		run.weight = min(size, 2*bits, wireStreamRunWeight/wireStreamKeptFrames)
	case isUnlisted && !s.isCrowded:
		// The first frame can be the tail of other bytes.
		run = wireStreamRun{s.next, 2}
	case isUnlisted || size > 4:
		return
	}
	if before.run.weight > 0 {
		run = wireStreamRun{s.keptStart(before.run.start, before.end), before.run.weight + run.weight}
	}
	if cmp.Or(run.weight-s.run.weight, run.start-s.run.start) > 0 {
		s.run = run
	}
}

// chainOfRun returns the run's frames, with the frames before them if those have points.
func (s *wireStreamSearch) chainOfRun() wireStreamChain {
	start := s.run.start
	if s.arrived != nil && s.arrived.points > 0 && s.arrived.start < start {
		return *s.arrived
	}
	return wireStreamChain{start: start, end: s.next}
}

func (s *wireStreamSearch) isBelieved(chain wireStreamChain, endPoints int) bool {
	return chain.points > 0 && chain.end > s.across && chain.points+2*chain.reader+endPoints >= wireStreamPoints
}

func (s *wireStreamSearch) tryPlace(limit int64) {
	w := s.walk
	at := s.next + w.family.markerOffset
	if !bytes.HasPrefix(w.family.marker, w.between(at, min(limit, at+int64(len(w.family.marker))))) {
		return
	}
	before, maxSize := wireStreamChain{start: s.next, end: s.next}, w.limit
	if s.arrived != nil && !before.isBetter(*s.arrived) {
		before = *s.arrived
	}
	before.run = s.run
	if before.reader == 1 {
		maxSize = maxSafe
	}
	s.measure(wireStreamCandidate{before, w.newStart(s.next, maxSize)}, limit)
}

func (s *wireStreamSearch) measure(candidate wireStreamCandidate, limit int64) {
	place, bytesMax := candidate.before.end, s.kept
	if place < s.walk.offset() {
		return
	}
	hasRoom := true
	if candidate.before.reader == 0 && candidate.before.start == place {
		bytesMax, hasRoom = wireStreamUnmeasured, len(s.waiting) < wireStreamCandidates
	}
	if size := s.walk.measure(candidate.start, min(limit, place+bytesMax)); size == -1 {
		if candidate.start.err == nil && limit-place < bytesMax {
			s.unmeasured = append(s.unmeasured, candidate)
		}
	} else if size <= bytesMax || (size <= wireStreamCandidateBytes && hasRoom) {
		if s.waiting[place+size] == nil {
			s.opened[place+size] = s.openings
			s.openings++
		}
		s.waiting[place+size] = append(s.waiting[place+size], candidate.before)
	}
}

// longer returns the chain with the frame up to the next place, if it can go on so. The frame can also lengthen a run.
func (s *wireStreamSearch) longer(before wireStreamChain) (wireStreamChain, bool) {
	w, chain := s.walk, before
	chain.end = s.next
	frame := w.between(before.end, s.next)
	isUnlisted, isValid := false, s.next-before.end <= w.limit
	if isValid {
		var err error
		isUnlisted, err = w.family.check(frame)
		isValid = err == nil
	}
	if !isValid {
		chain.refused++
		return chain, before.reader == 1 && (before.weak == 0 || before.refused == 0)
	}
	earlier := w.between(before.end-4, before.end)
	// Zeros pass many checksums.
	isBlank := isUnlisted && bytes.Count(frame, frame[:1]) == len(frame)
	if !isBlank {
		s.lengthenRun(before, isUnlisted)
		if isUnlisted {
			s.crowd += 2
		}
	}
	points := 0
	switch bits := w.family.checkedBits; {
	case bits >= 32 || (bits >= 16 && !isUnlisted):
		points = wireStreamPoints
	case isUnlisted:
		points = before.reader
	case len(frame) > 4:
		points = 2
	case len(frame) > 2 && !bytes.HasSuffix(earlier, frame):
		points = 1
	}
	mayLead := before.reader == 1 || (w.family.checkedBits >= 16 && !isBlank && !bytes.HasPrefix(w.family.marker, []byte{0}))
	if points == 0 && (before.refused > 1 || (!mayLead && before.points == 0 && before.weak >= 4)) {
		return chain, false
	}
	isEcho := false
	for _, one := range earlier {
		isEcho = isEcho || (len(frame) <= 4 && bytes.IndexByte(frame, one) != -1)
	}
	if !mayLead && before.start == before.end && points < wireStreamPoints && (isUnlisted || isEcho) {
		return wireStreamChain{start: s.next, end: s.next, points: points}, points > 0
	}
	if chain.points += points; points == 0 {
		chain.weak++
	}
	return chain, true
}
