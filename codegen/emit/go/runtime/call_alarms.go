package runtime

import (
	"container/heap"
	"math"
	"sync"
	"time"
)

// callAlarms has many deadlines and one timer. The timer may fire too early, so most changes need not touch it.
// All methods need the lock.
type callAlarms[Owner any] struct {
	lock    sync.Locker
	ring    func(Owner) // is called with the lock
	pending callAlarmHeap[Owner]
	timer   *time.Timer
	timerAt time.Duration // 0 while the timer is off
}

// callAlarm is one deadline.
type callAlarm[Owner any] struct {
	owner    Owner
	dueAt    time.Duration
	sortedAt time.Duration // its key in the heap, which is never after dueAt
	place    int           // its index in the heap plus 1, or 0
}

// callNever is a time that does not come.
const callNever = time.Duration(math.MaxInt64)

var callEpoch = time.Now()

// callNow reads only the monotonic clock, which takes half as long as time.Now.
func callNow() time.Duration { return time.Since(callEpoch) }

func callAfter(delay time.Duration) time.Duration {
	now := callNow()
	return now + min(delay, callNever-now)
}

func (a *callAlarms[Owner]) set(alarm *callAlarm[Owner], delay time.Duration) {
	alarm.dueAt = callAfter(delay)
	if alarm.place != 0 && alarm.sortedAt <= alarm.dueAt {
		return
	}
	a.clear(alarm)
	alarm.sortedAt = alarm.dueAt
	heap.Push(&a.pending, alarm)
	a.arm()
}

func (a *callAlarms[Owner]) clear(alarm *callAlarm[Owner]) {
	if alarm.place != 0 {
		heap.Remove(&a.pending, alarm.place-1)
	}
}

// stop releases the timer, which would keep the owner in memory until it fires.
func (a *callAlarms[Owner]) stop() {
	if a.timer != nil {
		a.timer.Stop()
	}
	a.timerAt = 0
}

func (a *callAlarms[Owner]) arm() {
	if len(a.pending) == 0 || (a.timerAt != 0 && a.timerAt <= a.pending[0].sortedAt) {
		return
	}
	a.timerAt = a.pending[0].sortedAt
	if a.timer == nil {
		a.timer = time.AfterFunc(a.timerAt-callNow(), a.fire)
	} else {
		a.timer.Reset(a.timerAt - callNow())
	}
}

func (a *callAlarms[Owner]) fire() {
	a.lock.Lock()
	defer a.lock.Unlock()
	a.timerAt = 0
	for now := callNow(); len(a.pending) > 0 && a.pending[0].sortedAt <= now; {
		if alarm := a.pending[0]; alarm.dueAt > alarm.sortedAt {
			alarm.sortedAt = alarm.dueAt
			heap.Fix(&a.pending, 0)
		} else {
			a.clear(alarm)
			a.ring(alarm.owner)
		}
	}
	a.arm()
}

// callAlarmHeap implements [heap.Interface].
type callAlarmHeap[Owner any] []*callAlarm[Owner]

func (h callAlarmHeap[Owner]) Len() int { return len(h) }

func (h callAlarmHeap[Owner]) Less(i, j int) bool { return h[i].sortedAt < h[j].sortedAt }

func (h callAlarmHeap[Owner]) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].place, h[j].place = i+1, j+1
}

func (h *callAlarmHeap[Owner]) Push(item any) {
	alarm := item.(*callAlarm[Owner])
	*h = append(*h, alarm)
	alarm.place = len(*h)
}

func (h *callAlarmHeap[Owner]) Pop() any {
	last := len(*h) - 1
	alarm := (*h)[last]
	(*h)[last], alarm.place = nil, 0
	*h = (*h)[:last]
	return alarm
}
