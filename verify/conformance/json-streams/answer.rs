//! Answers each task of a file with a line: `answer TASKS ROUNDS`. The test writes the table of families beside this file.
//!
//! After each task it fuzzes: it damages the input so many times, and panics if a property of the readers does not hold.

// A schema need not have streams.
#![allow(dead_code, unused_macros)]

use std::io::{self, ErrorKind, Read};
use std::{env, fs};

/// The generated functions of a family. Each gives the JSON of its messages, and the code and path of its errors.
struct Family {
    frame: fn(&[u8]) -> String,
    json: fn(&[u8]) -> String,
    stream: Option<ReadStream>,
    in_version: Option<InVersion>,
}

/// Takes a frame or else a JSON text, and the number of a version.
type InVersion = fn(bool, &[u8], usize) -> String;

type ReadStream = fn(&[u8], Way) -> Vec<String>;

#[derive(Clone, Copy)]
enum Way {
    /// Iterates over a reader, up to the first error.
    Iterated,
    /// Reads from a source that gives one byte after each timeout, up to the third error.
    Slow,
    /// Pushes chunks of this size, up to the third error.
    Pushed(usize),
    Skipping(usize),
}

struct Slow<'a>(&'a [u8], bool);

impl Read for Slow<'_> {
    fn read(&mut self, target: &mut [u8]) -> io::Result<usize> {
        self.1 = !self.1;
        if self.1 {
            return Err([ErrorKind::TimedOut, ErrorKind::Interrupted][self.0.len() % 2].into());
        }
        self.0.read(&mut target[..1])
    }
}

macro_rules! shown {
    ($result:expr $(, $index:tt)?) => {
        $result
            .and_then(|decoded| decoded$(.$index)?.to_json())
            .unwrap_or_else(|error| format!("{} {}", error.code(), error.path()))
    };
}

/// `$index` leads to the message, if decoders give it with its version.
macro_rules! family {
    ($module:ident::$type:ident, $stream:expr, $in_version:expr $(, $index:tt)?) => {
        Family {
            frame: |data| shown!($module::$type::decode(data) $(, $index)?),
            json: |data| shown!($module::$type::from_json(data)),
            stream: $stream,
            in_version: $in_version,
        }
    };
}

#[allow(unused_macros)]
macro_rules! in_version {
    ($module:ident::$type:ident, $($number:literal => $version:ident),*) => {
        Some(|is_frame, data, number| {
            let version = match number {
                $($number => $module::ProtocolVersion::$version,)*
                _ => panic!("no version {number}"),
            };
            let message = if is_frame {
                $module::$type::decode(data).map(|decoded| decoded.0)
            } else {
                $module::$type::from_json_in(data, version)
            };
            message
                .and_then(|message| message.to_json_in(version))
                .unwrap_or_else(|error| format!("{} {}", error.code(), error.path()))
        })
    };
}

macro_rules! stream {
    ($module:ident::$type:ident $(, $index:tt)?) => {
        Some(|data, way| {
            let (decoder, mut lines) = ($module::$type::decoder(), Vec::new());
            let refusal = |error: io::Error| error.downcast::<$module::WireError>().unwrap();
            match way {
                Way::Iterated => {
                    for item in decoder.reader(data) {
                        if add(&mut lines, shown!(item.map_err(refusal) $(, $index)?), 1) {
                            break;
                        }
                    }
                }
                Way::Slow => {
                    let mut reader = decoder.reader(Slow(data, false));
                    while let Some(item) = reader.read().transpose() {
                        let is_late = matches!(&item, Err(error) if error.kind() == ErrorKind::TimedOut);
                        if !is_late && add(&mut lines, shown!(item.map_err(refusal) $(, $index)?), 3) {
                            break;
                        }
                    }
                }
                Way::Pushed(size) => {
                    let mut decoder = decoder;
                    'stream: for chunk in data.chunks(size).map(Some).chain([None]) {
                        match chunk {
                            Some(chunk) => decoder.push(chunk),
                            None => decoder.finish(),
                        }
                        while let Some(item) = decoder.read().transpose() {
                            if add(&mut lines, shown!(item $(, $index)?), 3) {
                                break 'stream;
                            }
                        }
                    }
                }
                Way::Skipping(size) => {
                    let mut end = 0;
                    let mut decoder = decoder.on_skip(|skipped| {
                        assert!(skipped.offset >= end && skipped.count > 0);
                        end = skipped.offset + skipped.count;
                        assert!(end <= data.len() as u64);
                    });
                    for chunk in data.chunks(size).map(Some).chain([None]) {
                        decoder.push(chunk.unwrap_or_default());
                        match chunk {
                            Some([0, ..]) => decoder.pause(),
                            Some(_) => {}
                            None => decoder.finish(),
                        }
                        while decoder.read().unwrap().is_some() {}
                    }
                    assert_eq!(decoder.rest(), b"");
                }
            }
            lines
        })
    };
}

include!("families.rs");

/// Adds a line, and says whether the lines now have so many errors.
fn add(lines: &mut Vec<String>, line: String, errors: usize) -> bool {
    let is_error = |line: &&String| line.starts_with("ERR_");
    let is_last = is_error(&&line) && lines.iter().filter(is_error).count() + 1 == errors;
    lines.push(line);
    is_last
}

fn main() {
    let [_, tasks, rounds] = &Vec::from_iter(env::args())[..] else {
        panic!("usage: answer TASKS ROUNDS")
    };
    for task in fs::read_to_string(tasks).unwrap().lines() {
        let [family, kind, size, hex] = Vec::from_iter(task.split(' '))[..] else {
            panic!("no task: {task}")
        };
        let family = &FAMILIES[family.parse::<usize>().unwrap()];
        let byte = |at| u8::from_str_radix(&hex[at..at + 2], 16).unwrap();
        let data = Vec::from_iter((0..hex.len()).step_by(2).map(byte));
        let lines = match (kind, size.parse().unwrap()) {
            ("frame", _) => vec![(family.frame)(&data)],
            ("json", _) => vec![(family.json)(&data)],
            ("frame-in" | "json-in", version) => {
                let answer = family.in_version.unwrap();
                vec![answer(kind == "frame-in", &data, version)]
            }
            (_, 0) => family.stream.unwrap()(&data, Way::Iterated),
            (_, 1) => family.stream.unwrap()(&data, Way::Slow),
            (_, size) => family.stream.unwrap()(&data, Way::Pushed(size)),
        };
        println!("{}", lines.join("\t"));
        if (1..2000).contains(&data.len()) {
            fuzz(family, kind, &data, rounds.parse().unwrap());
        }
    }
}

/// The chance comes from the input, so the seed of the test decides on it.
fn fuzz(family: &Family, kind: &str, input: &[u8], rounds: usize) {
    let mut state = input.iter().fold(1u64, |state, byte| {
        state.wrapping_mul(257).wrapping_add((*byte).into())
    });
    let mut below = |limit: usize| {
        state = state
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1);
        (state >> 33) as usize % limit
    };
    for _ in 0..rounds {
        let mut data = input.to_vec();
        for _ in 0..=below(3) {
            let (at, from) = (below(data.len()), below(input.len()));
            match below(4) {
                0 => data[at] = below(256) as u8,
                1 => data[at] = *b"\x00\x01\x7f\x80\xff\"\\u-.e09[{".get(below(15)).unwrap(),
                2 => drop(data.splice(at..at, input[from..].iter().copied().take(below(20)))),
                _ => drop(data.splice(at..data.len().min(at + below(9)), [input[from]])),
            }
        }
        let _input = Input(&data);
        match (kind, family.stream) {
            ("stream", Some(stream)) => {
                assert_eq!(
                    stream(&data, Way::Pushed(1 + below(9))),
                    stream(&data, Way::Slow)
                );
                stream(&data, Way::Skipping(1 + below(40)));
            }
            ("json", _) => {
                let text = (family.json)(&data);
                assert!(text.starts_with("ERR_") || (family.json)(text.as_bytes()) == text);
            }
            _ => drop((family.frame)(&data)),
        }
    }
}

/// Shows the input that has led to a panic.
struct Input<'a>(&'a [u8]);

impl Drop for Input<'_> {
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("the input was {}", self.0.escape_ascii());
        }
    }
}
