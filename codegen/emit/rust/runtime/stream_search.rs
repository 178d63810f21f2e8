//! Finds the next frame of a damaged stream, by the rules of hawser's `frame-walk.ts` and `frame-search.ts`. The search tries
//! every place, joins frames that follow one another to chains, and believes the first chain with enough points.
//! A payload can hold valid frames, so it holds what it believes while earlier frames with 16 checked bits are open.

use super::stream_cutter::{Framing, OnSkip, Queue, Sender};
use super::stream_finder::{BEYOND, Finder};
use super::wire::WireError;
use alloc::{collections::BTreeMap, string::String, string::ToString, vec::Vec};
use core::{cmp::Reverse, mem, ptr};

/// The most ends of large frames that a search waits for.
const CANDIDATES: usize = 4096;
/// The most bytes that a search keeps.
const CANDIDATE_BYTES: i64 = 4 << 20;
/// With a small `max_size` it keeps only so many of the largest frames, and a run.
const KEPT_FRAMES: i64 = 8;
/// A frame that follows no other must show its size within so many bytes.
const UNMEASURED_BYTES: i64 = 4096;
/// How far the walk looks for frames that speak against the current one.
const AHEAD_BYTES: i64 = 128 << 10;
/// How often the walk may search each byte, on average, to judge valid frames.
const JUDGED_TIMES: i64 = 16;
const POINTS: u32 = 6;
/// A search believes a run of this weight.
const RUN_WEIGHT: i64 = 128;
/// The bound makes a search forget old places.
const CROWD_MAX: i32 = 64;
/// A search waits for a frame of so many bytes around what it has found.
const FIRST_PATIENCE: i64 = 1024;
/// A limit that no frame reaches.
const ANY_SIZE: i64 = BEYOND / 8 - 1;
const OVERRUN: &str = "the length of the frame there leads into other frames";

/// The family that is looked for, and its largest frame.
#[derive(Clone, Copy, Debug)]
struct Wanted {
    family: &'static Framing,
    max_size: i64,
}

/// What begins at a place.
enum Found {
    Valid(i64),
    Unfinished,
    Refused(WireError),
}

/// Takes each byte of a stream as a part of a message, or reports it as skipped.
#[derive(Debug, Default)]
pub struct Walk {
    wanted: Option<Wanted>,
    /// The places at which frames may begin, with what their decoder has said.
    starts: BTreeMap<i64, (Finder, Option<Result<bool, WireError>>)>,
    /// Set while the next byte is not known to begin a frame.
    loss: Option<Loss>,
    /// Searches within an unfinished frame.
    within: Option<Search>,
    /// A search has believed the frames before this place.
    confirmed: i64,
    judged: i64,
    /// It doubles with each loss before `doubt`.
    patience: i64,
    /// The bytes before this place may be the payload of a frame that a search has not waited for.
    doubt: i64,
    /// Where the latest pause was.
    paused_at: i64,
    has_frames: bool,
}

#[derive(Debug)]
struct Loss {
    search: Search,
    at: i64,
    cause: String,
    /// Earlier frames have led to this place.
    is_reader_place: bool,
}

impl Walk {
    /// Passes the next valid frame, and returns its size.
    pub fn next_frame(
        &mut self,
        queue: &mut Queue,
        family: &'static Framing,
        max_size: i64,
        on_skip: OnSkip<'_>,
    ) -> Option<i64> {
        let wanted = Wanted { family, max_size };
        if !self
            .wanted
            .is_some_and(|last| ptr::eq(last.family, family) && last.max_size == max_size)
        {
            (self.wanted, self.starts, self.within, self.confirmed) =
                (Some(wanted), BTreeMap::new(), None, 0);
            if let Some(loss) = &mut self.loss {
                loss.search = Search::new(
                    wanted,
                    queue.offset,
                    loss.is_reader_place && loss.at == queue.offset,
                    None,
                );
                loss.search.patience = self.patience;
            }
        }
        let size = self.decide(queue, wanted, on_skip);
        if size.is_none() && queue.sender == Sender::Paused {
            self.paused_at = queue.end();
        }
        if size.is_none() && queue.sender == Sender::Ended {
            self.pass(queue, queue.end() - queue.offset);
            self.end_loss(queue, false, on_skip);
        }
        size
    }

    /// Passes a frame that the caller has read.
    pub fn pass_opening(&mut self, queue: &mut Queue, size: i64, on_skip: OnSkip<'_>) {
        self.end_loss(queue, false, on_skip);
        self.confirmed = 0;
        self.pass(queue, size);
    }

    fn decide(&mut self, queue: &mut Queue, wanted: Wanted, on_skip: OnSkip<'_>) -> Option<i64> {
        while !queue.data().is_empty() {
            let offset = queue.offset;
            if let Some(Loss { search, .. }) = &mut self.loss {
                let paused_at = self.paused_at;
                let found = search
                    .find(queue, queue.end())
                    .or_else(|| between_pauses(queue, wanted, paused_at));
                let start = found.map_or(search.needed_from(), |chain| chain.start);
                self.doubt = self.doubt.max(search.doubt);
                self.pass(queue, (start - offset).max(0));
                self.confirmed = found?.end;
                self.end_loss(queue, true, on_skip);
                continue;
            }
            let problem = match self.look(queue, wanted, offset) {
                Found::Valid(size)
                    if offset < self.confirmed || self.is_whole(queue, wanted, size) =>
                {
                    self.has_frames = true;
                    self.pass(queue, size);
                    return Some(size);
                }
                Found::Valid(_) => continue,
                Found::Unfinished if queue.sender == Sender::Ended => {
                    "the bytes end within a frame".into()
                }
                Found::Unfinished if self.holds_up_frames(queue, wanted) => {
                    self.lose(queue, wanted, false, OVERRUN);
                    continue;
                }
                Found::Unfinished => return None,
                Found::Refused(error) => error.to_string(),
            };
            match Finder::new(ANY_SIZE).measure(wanted.family.steps, queue.data()) {
                Some(size) if offset < self.confirmed && offset + size <= queue.end() => {
                    self.pass(queue, size);
                    on_skip(size, offset, &problem);
                }
                _ => self.lose(queue, wanted, true, &problem),
            }
        }
        None
    }

    fn look(&mut self, queue: &Queue, Wanted { family, max_size }: Wanted, place: i64) -> Found {
        let (finder, checked) = self
            .starts
            .entry(place)
            .or_insert_with(|| (Finder::new(max_size), None));
        let size = finder.measure(family.steps, queue.between(place, queue.end()));
        let Some(size) = size.filter(|size| place + size <= queue.end()) else {
            return finder
                .refusal()
                .cloned()
                .map_or(Found::Unfinished, Found::Refused);
        };
        match checked.get_or_insert_with(|| (family.check)(queue.between(place, place + size))) {
            Ok(_) => Found::Valid(size),
            Err(error) => Found::Refused(error.clone()),
        }
    }

    fn holds_up_frames(&mut self, queue: &Queue, wanted: Wanted) -> bool {
        if queue.sender != Sender::Paused || queue.end() - queue.offset > AHEAD_BYTES {
            return false;
        }
        let within = self
            .within
            .get_or_insert_with(|| Search::new(wanted, queue.offset + 1, false, None));
        within.find(queue, queue.end()).is_some()
            || between_pauses(queue, wanted, self.paused_at).is_some()
    }

    /// Judges a valid frame by what follows it, and begins a search if that speaks against the frame.
    fn is_whole(&mut self, queue: &Queue, wanted: Wanted, size: i64) -> bool {
        let (offset, end) = (queue.offset, queue.offset + size);
        let mut at = end;
        for _ in 0..8 {
            if at >= queue.end() || wanted.family.checked_bits >= 32 {
                break;
            }
            let is_unfinished = match self.look(queue, wanted, at) {
                Found::Valid(next @ ..=2) => {
                    at += next;
                    continue;
                }
                Found::Unfinished if queue.sender == Sender::Ended => true,
                Found::Refused(_) => false,
                _ => break,
            };
            if size > 2 {
                // Where damage is dense the search looks less far, so that the work stays linear.
                let reach = AHEAD_BYTES.min(JUDGED_TIMES * (AHEAD_BYTES + offset) - self.judged);
                self.judged += reach;
                let mut search =
                    Search::new(wanted, offset + (size - reach).max(1), false, Some(end));
                if search.find(queue, queue.end().min(end + reach)).is_some() {
                    self.lose(queue, wanted, false, OVERRUN);
                }
            } else if !is_unfinished || !self.has_frames || queue.end() - at >= AHEAD_BYTES {
                self.lose(
                    queue,
                    wanted,
                    true,
                    "no frame follows the short one there, which may be chance",
                );
            }
            break;
        }
        self.loss.is_none()
    }

    fn lose(&mut self, queue: &Queue, wanted: Wanted, is_reader_place: bool, cause: &str) {
        let at = queue.offset;
        let may_begin_here = is_reader_place && at >= self.confirmed;
        let mut search = Search::new(
            wanted,
            at + i64::from(!may_begin_here),
            may_begin_here,
            None,
        );
        self.patience = if at < self.doubt {
            (2 * self.patience).clamp(FIRST_PATIENCE, CANDIDATE_BYTES)
        } else if i64::from(wanted.family.checked_bits) > 8 * wanted.family.marker.len() as i64 {
            FIRST_PATIENCE
        } else {
            // Without a checksum a frame that was cut short is valid too, and would swallow the next ones.
            1
        };
        search.patience = self.patience;
        (self.loss, self.confirmed) = (
            Some(Loss {
                search,
                at,
                cause: cause.into(),
                is_reader_place,
            }),
            0,
        );
    }

    fn end_loss(&mut self, queue: &Queue, has_found: bool, on_skip: OnSkip<'_>) {
        if let Some(loss) = self.loss.take().filter(|loss| loss.at < queue.offset) {
            let count = queue.offset - loss.at;
            let is_alone = loss.is_reader_place && has_found && count == 1;
            on_skip(
                count,
                loss.at,
                if is_alone {
                    "it stands alone before the next frame"
                } else {
                    &loss.cause
                },
            );
        }
    }

    fn pass(&mut self, queue: &mut Queue, count: i64) {
        queue.pass(count);
        self.within = None;
        self.starts.retain(|&place, _| place >= queue.offset);
    }
}

/// The short listed frame that is all that came since the pause at `start`. Noise seldom looks so.
fn between_pauses(queue: &Queue, Wanted { family, max_size }: Wanted, start: i64) -> Option<Chain> {
    let end = queue.end();
    if queue.sender == Sender::Active || start < queue.offset || !(1..=4).contains(&(end - start)) {
        return None;
    }
    let frame = queue.between(start, end);
    let is_alone = Finder::new(max_size).measure(family.steps, frame) == Some(end - start)
        && matches!((family.check)(frame), Ok(false));
    is_alone.then_some(Chain {
        start,
        ..Chain::empty(end)
    })
}

/// Frames that follow one another.
#[derive(Clone, Copy, Debug, Default)]
struct Chain {
    start: i64,
    end: i64,
    /// Earlier frames have led to the first one.
    is_from_reader: bool,
    points: u32,
    /// The frames without points, and those that the decoder refuses.
    weak: u32,
    refused: u32,
    /// The search's run at the chain's end, while the chain waits for its next frame.
    run: Run,
}

/// Heartbeats or unlisted frames that follow one another. They earn no points.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Run {
    weight: i64,
    start: i64,
}

impl Chain {
    fn empty(place: i64) -> Self {
        Self {
            start: place,
            end: place,
            ..Self::default()
        }
    }

    fn is_better(&self, other: &Self) -> bool {
        let rank = |chain: &Self| {
            (
                chain.points,
                chain.is_from_reader,
                Reverse((chain.refused, chain.start)),
            )
        };
        rank(self) > rank(other)
    }

    fn is_fresh(&self) -> bool {
        !self.is_from_reader && self.start == self.end
    }
}

/// A believed chain that waits for the frames around it.
#[derive(Clone, Copy, Debug)]
struct Held {
    chain: Chain,
    /// A frame that begins before this place can replace the chain.
    from: i64,
    /// The frames that end up to here have been decoded.
    checked: i64,
}

/// Looks for a chain. With `across` the chain must begin before this place, and cross it.
#[derive(Debug)]
struct Search {
    wanted: Wanted,
    next: i64,
    across: Option<i64>,
    /// The best chain that ends at `next`.
    arrived: Option<Chain>,
    /// The heaviest run that ends at `next`.
    run: Run,
    /// It is above 0 where unlisted frames end at more than half of the places, so that any bytes would make a run.
    crowd: i32,
    /// The chains by the end of the frame behind them. The ends are numbered in the order in which they were found.
    waiting: BTreeMap<i64, (u64, Vec<Chain>)>,
    ends_found: u64,
    /// The chains behind which a frame begins whose size is not known yet.
    unmeasured: Vec<(Chain, Finder)>,
    held: Option<Held>,
    /// The size of the largest frame around a chain that the search waits for. With 0 it holds no chain.
    patience: i64,
    /// Where the larger ones end.
    doubt: i64,
}

impl Search {
    fn new(wanted: Wanted, next: i64, is_reader_place: bool, across: Option<i64>) -> Self {
        let arrived = is_reader_place.then_some(Chain {
            is_from_reader: true,
            ..Chain::empty(next)
        });
        Self {
            wanted,
            next,
            across,
            arrived,
            run: Run::default(),
            crowd: 0,
            waiting: BTreeMap::new(),
            ends_found: 0,
            unmeasured: Vec::new(),
            held: None,
            patience: 0,
            doubt: 0,
        }
    }

    fn kept_bytes(&self) -> i64 {
        CANDIDATE_BYTES.min(KEPT_FRAMES * self.wanted.max_size.min(CANDIDATE_BYTES) + RUN_WEIGHT)
    }

    fn needed_from(&self) -> i64 {
        self.next - self.kept_bytes()
    }

    /// Frames whose first bytes are gone still show where the later ones begin.
    fn kept_start(&self, start: i64, last_start: i64) -> i64 {
        [start, last_start]
            .iter()
            .copied()
            .find(|&place| place >= self.needed_from())
            .unwrap_or(self.next)
    }

    fn find(&mut self, queue: &Queue, limit: i64) -> Option<Chain> {
        for (before, finder) in mem::take(&mut self.unmeasured) {
            self.measure(queue, before, finder, limit);
        }
        if let Some(held) = self.held {
            return self.settle(queue, held);
        }
        let across = self.across.unwrap_or(i64::MAX);
        while self.next < limit
            && (self.next < across || self.arrived.is_some() || !self.waiting.is_empty())
        {
            if self.next < across || (self.next > across && self.arrived.is_some()) {
                self.try_place(queue, limit);
            }
            self.next += 1;
            let (_, chains) = self.waiting.remove(&self.next).unwrap_or_default();
            self.run = Run::default();
            let is_crowded = self.crowd > 0;
            let longer = chains.into_iter().filter_map(|before| {
                let chain = self.longer(queue, before, is_crowded)?;
                let start = self.kept_start(chain.start, before.end);
                Some((Chain { start, ..chain }, before.end))
            });
            let best = longer.reduce(|best, one| if one.0.is_better(&best.0) { one } else { best });
            self.arrived = best.map(|(chain, _)| chain);
            self.crowd = (self.crowd - 1).clamp(-CROWD_MAX, CROWD_MAX);
            if let Some((chain, last_start)) = best.filter(|one| self.is_believed(&one.0, 0)) {
                return self.hold(queue, chain, last_start);
            }
            if self.run.weight >= RUN_WEIGHT && self.across.is_none() {
                return self.hold(queue, self.chain_of_run(), self.run.start);
            }
        }
        if limit < queue.end() || queue.sender == Sender::Active {
            return None;
        }
        let last = self.arrived.filter(|last| {
            last.end > last.start && (last.is_from_reader || self.is_believed(last, 4))
        });
        if last.is_some() || queue.sender == Sender::Paused {
            return last;
        }
        let measured = self
            .waiting
            .values()
            .flat_map(|(order, chains)| chains.iter().map(move |chain| (*order, *chain)));
        let all = measured.chain(
            self.unmeasured
                .iter()
                .map(|(chain, _)| (self.ends_found, *chain)),
        );
        let believed = all
            .filter(|(_, chain)| chain.start >= self.needed_from() && self.is_believed(chain, 2));
        believed
            .min_by_key(|(order, _)| *order)
            .map(|(_, chain)| chain)
    }

    fn hold(&mut self, queue: &Queue, chain: Chain, from: i64) -> Option<Chain> {
        if self.patience == 0 || self.wanted.family.checked_bits < 16 {
            return Some(chain);
        }
        let held = Held {
            chain,
            from,
            checked: self.next,
        };
        self.settle(queue, held)
    }

    /// The held chain, or the frame around it, once no earlier frame is awaited.
    fn settle(&mut self, queue: &Queue, mut held: Held) -> Option<Chain> {
        let Wanted { family, max_size } = self.wanted;
        let (limit, from, size_max) = (queue.end(), held.from, max_size.min(CANDIDATE_BYTES));
        let mut first_open = limit;
        let measured = self
            .waiting
            .iter()
            .flat_map(|(&end, (_, chains))| chains.iter().map(move |chain| (chain, Some(end))));
        let unmeasured = self.unmeasured.iter().map(|(chain, _)| (chain, None));
        for (before, known_end) in measured.chain(unmeasured) {
            let (place, end) = (before.end, known_end.unwrap_or(limit + 1));
            if place >= from || end - place > size_max {
                continue;
            }
            if end - place > self.patience {
                self.doubt = self.doubt.max(known_end.unwrap_or(place + size_max));
            } else if end > limit {
                first_open = first_open.min(place);
            } else if end > held.checked
                && place < held.from
                && (family.check)(queue.between(place, end))
                    .is_ok_and(|is_unlisted| !(is_unlisted && family.marker.starts_with(&[0])))
            {
                held.chain = Chain {
                    start: self.kept_start(before.start, place),
                    ..Chain::empty(end)
                };
                held.from = place;
            }
        }
        held.checked = limit;
        self.held = Some(held);
        (first_open >= held.from || queue.sender != Sender::Active).then_some(held.chain)
    }

    /// The run's frames, with the frames before them if those have points.
    fn chain_of_run(&self) -> Chain {
        let start = self.run.start;
        self.arrived
            .filter(|chain| chain.points > 0 && chain.start < start)
            .unwrap_or(Chain {
                start,
                ..Chain::empty(self.next)
            })
    }

    fn is_believed(&self, chain: &Chain, end_points: u32) -> bool {
        let points = chain.points + 2 * u32::from(chain.is_from_reader) + end_points;
        chain.points > 0 && chain.end > self.across.unwrap_or(-1) && points >= POINTS
    }

    fn try_place(&mut self, queue: &Queue, limit: i64) {
        let Wanted { family, max_size } = self.wanted;
        let at = self.next + family.marker_offset;
        if family
            .marker
            .starts_with(queue.between(at, limit.min(at + family.marker.len() as i64)))
        {
            let empty = Chain::empty(self.next);
            let mut before = self
                .arrived
                .filter(|arrived| !empty.is_better(arrived))
                .unwrap_or(empty);
            before.run = self.run;
            self.measure(
                queue,
                before,
                Finder::new(if before.is_from_reader {
                    ANY_SIZE
                } else {
                    max_size
                }),
                limit,
            );
        }
    }

    fn measure(&mut self, queue: &Queue, before: Chain, mut finder: Finder, limit: i64) {
        let place = before.end;
        if place < queue.offset {
            return;
        }
        let (bytes_max, has_room) = if before.is_fresh() {
            (UNMEASURED_BYTES, self.waiting.len() < CANDIDATES)
        } else {
            (self.kept_bytes(), true)
        };
        match finder.measure(
            self.wanted.family.steps,
            queue.between(place, limit.min(place + bytes_max)),
        ) {
            None if finder.refusal().is_none() && limit - place < bytes_max => {
                self.unmeasured.push((before, finder))
            }
            Some(size) if size <= bytes_max || (size <= CANDIDATE_BYTES && has_room) => {
                self.waiting
                    .entry(place + size)
                    .or_insert((self.ends_found, Vec::new()))
                    .1
                    .push(before);
                self.ends_found += 1;
            }
            _ => {}
        }
    }

    fn lengthen_run(&mut self, before: &Chain, is_unlisted: bool, is_crowded: bool) {
        let size = self.next - before.end;
        let (weight, first) = match (is_unlisted, i64::from(self.wanted.family.checked_bits)) {
            (false, _) if size <= 4 => (size, before.end),
            (true, bits @ 1..) => (size.min(2 * bits).min(RUN_WEIGHT / KEPT_FRAMES), before.end),
            // The first frame can be the tail of other bytes.
            (true, _) if !is_crowded => (2, self.next),
            _ => return,
        };
        let start = if before.run.weight > 0 {
            before.run.start
        } else {
            first
        };
        self.run = self.run.max(Run {
            weight: before.run.weight + weight,
            start: self.kept_start(start, before.end),
        });
    }

    /// The chain with the frame up to the next place, if it can go on so. The frame can also lengthen a run.
    fn longer(&mut self, queue: &Queue, before: Chain, is_crowded: bool) -> Option<Chain> {
        let Wanted { family, max_size } = self.wanted;
        let chain = Chain {
            end: self.next,
            ..before
        };
        let frame = queue.between(before.end, self.next);
        let Some(Ok(is_unlisted)) =
            (self.next - before.end <= max_size).then(|| (family.check)(frame))
        else {
            let goes_on = before.is_from_reader && (before.weak == 0 || before.refused == 0);
            return goes_on.then_some(Chain {
                refused: before.refused + 1,
                ..chain
            });
        };
        let earlier = queue.between(before.end - 4, before.end);
        // Zeros pass many checksums.
        let is_blank = is_unlisted && frame.iter().all(|byte| Some(byte) == frame.first());
        if !is_blank {
            self.crowd += 2 * i32::from(is_unlisted);
            self.lengthen_run(&before, is_unlisted, is_crowded);
        }
        let points = match (family.checked_bits, is_unlisted) {
            (32.., _) | (16.., false) => POINTS,
            (_, true) => u32::from(before.is_from_reader),
            _ if frame.len() > 4 => 2,
            _ => u32::from(frame.len() > 2 && !earlier.ends_with(frame)),
        };
        let may_lead = before.is_from_reader
            || (family.checked_bits >= 16 && !is_blank && !family.marker.starts_with(&[0]));
        if points == 0
            && (before.refused > 1 || (!may_lead && before.points == 0 && before.weak >= 4))
        {
            return None;
        }
        let is_echo = frame.len() <= 4 && earlier.iter().any(|byte| frame.contains(byte));
        if before.is_fresh() && !may_lead && points < POINTS && (is_unlisted || is_echo) {
            return (points > 0).then_some(Chain {
                points,
                ..Chain::empty(self.next)
            });
        }
        Some(Chain {
            points: before.points + points,
            weak: before.weak.saturating_add(u32::from(points == 0)),
            ..chain
        })
    }
}
