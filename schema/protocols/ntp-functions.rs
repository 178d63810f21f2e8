//! The extension fields of NTP.

use super::wire::{Memory, Writer};
use alloc::{format, string::String, vec::Vec};

/// An extension field. Its value has zeros at its end, up to a multiple of four bytes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExtensionField {
    pub r#type: u16,
    pub value: Vec<u8>,
}

#[cfg(feature = "json")]
super::json::object!(ExtensionField {
    r#type: "type",
    value: "value"
});

/// Extension fields have no count.
pub type ExtensionFields = Vec<ExtensionField>;

/// A number of the key and a digest of 20 bytes.
const MAC_BYTES_MAX: usize = 24;

/// Goes on as long as more bytes are left than the longest MAC has.
pub fn read_extension_fields(
    frame: &[u8],
    mut at: usize,
    end: usize,
) -> Result<(ExtensionFields, usize), String> {
    let mut fields = Vec::new();
    while end - at > MAC_BYTES_MAX {
        let [r#type, length] =
            [at, at + 2].map(|at| u16::from_be_bytes([frame[at], frame[at + 1]]));
        let next = at + usize::from(checked_length(length.into())?);
        if next > end {
            return Err(format!("has {length} bytes, {} are left", end - at));
        }
        fields.push(ExtensionField {
            r#type,
            value: frame[at + 4..next].to_vec(),
        });
        at = next;
    }
    Ok((fields, at))
}

pub fn write_extension_fields(
    out: &mut Writer,
    fields: &[ExtensionField],
    _: &mut Memory,
) -> Result<(), String> {
    for field in fields {
        out.put(&field.r#type.to_be_bytes());
        out.put(&checked_length(4 + field.value.len())?.to_be_bytes());
        out.put(&field.value);
    }
    Ok(())
}

fn checked_length(length: usize) -> Result<u16, String> {
    let checked = u16::try_from(length)
        .ok()
        .filter(|length| *length >= 16 && length & 3 == 0);
    checked.ok_or_else(|| format!("has {length} bytes, not a multiple of 4 from 16 on"))
}
