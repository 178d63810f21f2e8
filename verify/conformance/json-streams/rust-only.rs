//! Tests what the other languages do not have. The module `own` is that of own-values.yaml.

include!("families.rs");

use own::{Chosen, ChosenValue, PacketMessage, WireError};
use std::io::{self, Cursor, ErrorKind};

const DATA: &[u8] = b"\0\0\0\x02\x01a";
const UNKNOWN: &[u8] = b"\0\0\0\x01\x09";

fn kinds(stream: &[u8]) -> Vec<Option<ErrorKind>> {
    let reader = PacketMessage::decoder().max_size(100).reader(stream);
    reader
        .take(9)
        .map(|item| item.err().map(|error| error.kind()))
        .collect()
}

fn again(text: &str) -> String {
    let written = PacketMessage::from_json(text).and_then(|message| message.to_json());
    written.unwrap_or_else(|error| error.to_string())
}

#[test]
fn an_iterator_goes_on_behind_bad_frames_and_ends_where_it_cannot() {
    let (invalid, cut) = (Some(ErrorKind::InvalidData), Some(ErrorKind::UnexpectedEof));
    assert_eq!(
        kinds(&[UNKNOWN, UNKNOWN, DATA].concat()),
        [invalid, invalid, None]
    );
    assert_eq!(
        kinds(&[DATA, b"\0\0\x01\0", DATA].concat()),
        [None, invalid]
    );
    assert_eq!(kinds(&[DATA, &DATA[..5]].concat()), [None, cut]);
}

#[test]
fn a_reader_follows_a_file_that_grows() -> io::Result<()> {
    let mut reader = PacketMessage::decoder().reader(Cursor::new(DATA[..3].to_vec()));
    let error = reader.read().unwrap_err().downcast::<WireError>()?;
    assert_eq!(
        error.to_string(),
        "frame needs at least 4 bytes, the stream ends after 3"
    );
    reader
        .get_mut()
        .get_mut()
        .extend([&DATA[3..], b"rest"].concat());
    assert_eq!(reader.read()?, PacketMessage::decode(DATA).ok());
    assert_eq!(reader.into_parts().1.rest(), b"rest");
    Ok(())
}

#[test]
fn a_decoder_and_its_owned_messages_go_to_other_threads() {
    let mut decoder = PacketMessage::decoder();
    decoder.push(DATA);
    let thread = std::thread::spawn(move || decoder.reader(io::empty()).next());
    assert_eq!(
        thread.join().unwrap().unwrap().ok(),
        PacketMessage::decode(DATA).ok()
    );
}

#[test]
fn the_earlier_field_decides_on_the_json_of_a_variant() {
    let json = |mode, value| {
        PacketMessage::Chosen(Chosen { mode, value })
            .to_json()
            .unwrap_or_else(|error| error.to_string())
    };
    assert_eq!(
        json(0, ChosenValue::U64(7)),
        r#"{"type":"Chosen","mode":0,"value":7}"#
    );
    assert_eq!(
        json(1, ChosenValue::U64(7)),
        r#"{"type":"Chosen","mode":1,"value":"7"}"#
    );
    assert_eq!(
        json(2, ChosenValue::U64(7)),
        "Chosen.value has another type than the earlier field has chosen"
    );
    assert!(json(0, ChosenValue::U64(1 << 53)).starts_with("Chosen.value is 9007199254740992,"));
}

#[test]
fn the_values_of_functions_name_what_json_lacks() {
    let text = concat!(
        r#"{"type":"Own","value":{"wide":{"$bigint":"-1"},"floats":[1.5,{"$float":"NaN"}],"#,
        r#""named":{"a":{"$bytes":"00ff"}},"mayBe":"10.0.0.1:80"}}"#
    );
    let without = text.replace(r#","mayBe":"10.0.0.1:80""#, "");
    assert_eq!(again(text), text);
    assert_eq!(again(&without), without);
    assert_eq!(
        again(&text.replace(":80", "")),
        r#"Own.value.mayBe is "10.0.0.1", expected a value of SocketAddr"#
    );
    assert_eq!(
        again(&text.replace("$bytes", "$text")),
        r#"Own.value.named["a"] is an object, expected a value such as {"$bytes": "…"}"#
    );
}

#[test]
fn a_long_exponent_makes_up_for_many_zeros() {
    let text = |mode: &str| format!(r#"{{"type":"Chosen","mode":{mode},"value":"7"}}"#);
    let zeros = "0".repeat(999_999);
    assert_eq!(again(&text(&format!("1{zeros}e-999999"))), text("1"));
    assert_eq!(again(&text(&format!("0.{zeros}1e1000000"))), text("1"));
}
