//! A type with every kind of value that JSON has for a schema's own functions. Its bytes do not matter.

use super::wire::{Memory, Writer};
use alloc::{collections::BTreeMap, string::String, vec::Vec};
use core::net::SocketAddr;

#[derive(Clone, Debug, PartialEq)]
pub struct Mixed {
    pub wide: i64,
    pub floats: Vec<f64>,
    pub named: BTreeMap<String, Vec<u8>>,
    pub may_be: Option<SocketAddr>,
}

#[cfg(feature = "json")]
super::json::object!(Mixed {
    wide: "wide",
    floats: "floats",
    named: "named",
    may_be: "mayBe"
});
#[cfg(feature = "json")]
super::json::string!(SocketAddr);

pub fn read_mixed(_: &[u8], _: usize, _: usize) -> Result<(Mixed, usize), &'static str> {
    Err("has no bytes")
}

pub fn write_mixed(_: &mut Writer, _: &Mixed, _: &mut Memory) -> Result<(), &'static str> {
    Ok(())
}
