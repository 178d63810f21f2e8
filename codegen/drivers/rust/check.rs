//! Tests generated codecs. Each line of the input is a case in JSON, and each line of the output has its problem.
//! The problem - says that Rust has no such message.

mod codecs;
mod values;

use std::fmt::Debug;
use std::panic::catch_unwind;

use values::{Build, Json, from_hex, quoted};

/// The code, path and offset of an error, and its text.
pub type Refusal = (String, String);

/// A family of messages of a generated codec. The version is 0 if frames carry none.
pub trait Family: Build + Debug {
    fn decode(frame: &[u8]) -> Result<(Self, u32), Refusal>;
    fn encode(&self, bytes: &mut Vec<u8>, version: u32) -> Result<(), Refusal>;
    /// The outer `None` is for frames without a length.
    fn frame_length(data: &[u8]) -> Option<Option<usize>>;
}

fn main() {
    for line in std::io::stdin().lines() {
        let case = Json::parse(&mut line.unwrap().chars().peekable());
        let problem = match catch_unwind(|| codecs::check(&case)) {
            Ok(result) => result.err().unwrap_or_default(),
            Err(_) => format!("panics near {}", case.get("hex").text()),
        };
        println!("{{\"problem\":{}}}", quoted(&problem));
    }
}

/// Values are compared as they print, because NaN differs from itself, and -0 equals 0.
pub fn check<Message: Family>(case: &Json) -> Result<(), String> {
    let is = |key: &str| case.get(key).text() == "true";
    let (hex, version) = (
        case.get("hex").text(),
        case.get("version").text().parse().unwrap(),
    );
    let refusal = ["code", "path", "offset"]
        .map(|key| case.get(key).text())
        .join(" ");
    let compare = |(found, text): Refusal| match found == refusal || case.get("code").text() == "*" {
        true => Ok(()),
        false => Err(format!(
            "is refused with {found} ({text}), expected {refusal}: {hex}"
        )),
    };
    let wanted = match case.get("message") {
        Json::Null => None,
        message => Some(Message::build(message).ok_or("-")?),
    };
    // What stands before the frame must not matter.
    let mut bytes = b"begin".to_vec();
    if let (Some(wanted), Json::Null) = (&wanted, case.get("hex")) {
        return match wanted.encode(&mut bytes, version) {
            Ok(()) => Err(format!("{wanted:?} is written, expected an error")),
            Err(_) if bytes != b"begin" => Err("a refused message has left bytes".into()),
            Err(error) => compare(error),
        };
    }
    let frame = from_hex(hex).unwrap();
    let (found, found_version) = match Message::decode(&frame) {
        Ok((found, _)) if !refusal.trim().is_empty() => {
            return Err(format!("is read as {found:?}, expected {refusal}: {hex}"));
        }
        Ok(found) => found,
        Err(error) => return compare(error),
    };
    let is_same = |one: &Message, other: &Message| format!("{one:?}") == format!("{other:?}");
    if found_version != version
        || wanted
            .as_ref()
            .is_some_and(|one| !is("encodeOnly") && !is_same(one, &found))
    {
        return Err(format!("is read as {found:?}, expected {wanted:?}"));
    }
    if is("isVaried") {
        vary::<Message>(&frame)?;
    }
    if is("decodeOnly") {
        return Ok(());
    }
    let wanted = wanted.unwrap_or(found);
    wanted
        .encode(&mut bytes, version)
        .map_err(|(_, text)| format!("{wanted:?} is not written: {text}"))?;
    let written = bytes
        .strip_prefix(b"begin")
        .ok_or("the frame has replaced what stood before it")?;
    if Message::frame_length(written).is_some_and(|length| length != Some(written.len())) {
        return Err(format!("has another length than its frame says: {hex}"));
    }
    // Entries of a map go by the order of their keys. The bytes say the same then, and only padding can change their number.
    let is_sorted = || {
        format!("{wanted:?}").contains("{\"")
            && Message::decode(written).is_ok_and(|(again, _)| is_same(&again, &wanted))
    };
    let non_zeros = |all: &[u8]| all.iter().filter(|&&byte| byte != 0).count();
    let is_as_long = written.len() == frame.len() || non_zeros(written) == non_zeros(&frame);
    match written == frame || (is_as_long && is_sorted()) {
        true => Ok(()),
        false => Err(format!(
            "{wanted:?} is written as {written:02x?}, expected {hex}"
        )),
    }
}

/// Cuts a frame off and changes it at each of its first bytes. Nothing may panic, although arithmetic is checked.
fn vary<Message: Family>(frame: &[u8]) -> Result<(), String> {
    let whole = Message::frame_length(frame);
    for at in 0..frame.len().min(64) {
        let _ = Message::decode(&frame[..at]);
        if Message::frame_length(&frame[..at])
            .is_some_and(|length| length.is_some() && Some(length) != whole)
        {
            return Err(format!("has another length after {at} bytes"));
        }
        for byte in [0, 0x7f, 0x80, 0xff] {
            let changed = [&frame[..at], &[byte], &frame[at + 1..]].concat();
            Message::frame_length(&changed);
            if let Ok((message, version)) = Message::decode(&changed) {
                let _ = message.encode(&mut Vec::new(), version);
            }
        }
    }
    Ok(())
}
