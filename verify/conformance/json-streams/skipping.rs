//! Answers each task of standard input with a line of JSON. The test writes the table of protocols beside this file.
//!
//! With the argument `count` the answer is the work: the sum of the counters that `-C instrument-coverage` adds.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::io::{self, ErrorKind, Read};

/// Gives its chunks, and a timeout for an empty one.
struct Chunks(VecDeque<VecDeque<u8>>);

impl Read for Chunks {
    fn read(&mut self, target: &mut [u8]) -> io::Result<usize> {
        match self.0.pop_front() {
            None => Ok(0),
            Some(chunk) if chunk.is_empty() => Err(ErrorKind::TimedOut.into()),
            Some(mut chunk) => {
                let count = chunk.read(target);
                if !chunk.is_empty() {
                    self.0.push_front(chunk);
                }
                count
            }
        }
    }
}

/// Reads the families in turns. `$sent` gives the bytes that carry a frame.
macro_rules! protocol {
    ($module:ident, $sent:expr, $has_opening:literal, $($family:ident),+) => {
        |chunks: Chunks, skips: bool| {
            use $module::stream::Skipped;
            let found = RefCell::new(Vec::new());
            let report = |skipped: Skipped<'_>| found.borrow_mut().push(format!("{}+{}", skipped.offset, skipped.count));
            let decoder = $module::PacketMessage::decoder();
            if skips {
                read!(decoder.on_skip(report).reader(chunks), found, $module, $sent, $has_opening, $($family),+);
            } else {
                read!(decoder.reader(chunks), found, $module, $sent, $has_opening, $($family),+);
            }
            found.into_inner()
        }
    };
}

macro_rules! read {
    ($reader:expr, $found:ident, $module:ident, $sent:expr, $has_opening:literal, $($family:ident),+) => {
        let (mut reader, mut messages, mut faults) = ($reader, 0, 0);
        while faults < 3 {
            let (mut frame, families) = (Ok(None), [$(stringify!($family)),+]);
            $(if families[messages % families.len()] == stringify!($family) {
                frame = reader.read_as::<$module::$family>().map(|read| read.map(|message| message.to_vec().unwrap()));
            })+
            let line = match frame {
                Ok(None) => break,
                Ok(Some(frame)) => {
                    messages += 1;
                    String::from_iter($sent(&frame).unwrap().iter().map(|byte| format!("{byte:02x}")))
                }
                Err(error) if error.kind() == ErrorKind::TimedOut => {
                    reader.pause();
                    continue;
                }
                Err(error) => {
                    *(if $has_opening && messages % 2 == 1 { &mut messages } else { &mut faults }) += 1;
                    error.downcast::<$module::WireError>().unwrap().code().to_string()
                }
            };
            $found.borrow_mut().push(line);
        }
    };
}

type Protocol = fn(Chunks, bool) -> Vec<String>;

include!("families.rs");

fn as_it_is(frame: &[u8]) -> Option<&[u8]> {
    Some(frame)
}

fn work() -> u64 {
    unsafe extern "C" {
        fn __llvm_profile_begin_counters() -> *const u64;
        fn __llvm_profile_end_counters() -> *const u64;
    }
    // SAFETY: the runtime of LLVM gives the bounds of one array of counters, and the program has one thread.
    unsafe {
        let (start, end) = (
            __llvm_profile_begin_counters(),
            __llvm_profile_end_counters(),
        );
        (0..end.offset_from(start))
            .map(|index| start.offset(index).read_volatile())
            .sum()
    }
}

fn main() {
    let counts = std::env::args().any(|argument| argument == "count");
    for task in io::stdin().lines().map(Result::unwrap) {
        // The strings of a task are "protocol", its name, "chunks", the chunks, and a key behind them.
        let texts = Vec::from_iter(
            task.split('"')
                .skip(1)
                .step_by(2)
                .take_while(|text| *text != "skips"),
        );
        let bytes = |hex: &&str| {
            (0..hex.len())
                .step_by(2)
                .map(|at| u8::from_str_radix(&hex[at..at + 2], 16).unwrap())
                .collect()
        };
        let chunks = Chunks(texts[3..].iter().map(bytes).collect());
        let (_, read) = PROTOCOLS
            .iter()
            .find(|(name, _)| *name == texts[1])
            .unwrap();
        let before = if counts { work() } else { 0 };
        let found = read(chunks, task.contains(r#""skips":true"#));
        if counts {
            println!("{}", work() - before);
        } else {
            println!("{found:?}");
        }
    }
}
