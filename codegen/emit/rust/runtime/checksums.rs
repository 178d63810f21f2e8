//! The checksums of the schema language.

// No schema needs all of them.
#![allow(dead_code)]

use alloc::vec::Vec;

/// A CRC by the parameters that catalogues list. Its table is computed while the program is compiled.
pub(super) struct Crc {
    rests: [u64; 256],
    width: u32,
    init: u64,
    refin: bool,
    refout: bool,
    xorout: u64,
}

impl Crc {
    /// The register is reversed if the lowest bit of a byte comes first. Otherwise it is at the top of 64 bits.
    pub(super) const fn new(
        width: u32,
        poly: u64,
        init: u64,
        refin: bool,
        refout: bool,
        xorout: u64,
    ) -> Self {
        let (poly, init) = (poly << (64 - width), init << (64 - width));
        let (mut rests, mut index) = ([0; 256], 0);
        while index < 256 {
            let (mut rest, mut bit) = ((index as u64) << 56, 0);
            while bit < 8 {
                (rest, bit) = ((rest << 1) ^ ((rest >> 63) * poly), bit + 1);
            }
            if refin {
                rests[(index as u8).reverse_bits() as usize] = rest.reverse_bits();
            } else {
                rests[index] = rest;
            }
            index += 1;
        }
        Self {
            rests,
            width,
            init,
            refin,
            refout,
            xorout,
        }
    }

    #[inline]
    pub(super) fn of(&self, data: &[u8]) -> u64 {
        let rest = |index: u8| self.rests[usize::from(index)];
        let register = if self.refin {
            let next = |register: u64, byte: &u8| (register >> 8) ^ rest(register as u8 ^ byte);
            data.iter()
                .fold(self.init.reverse_bits(), next)
                .reverse_bits()
        } else {
            let next =
                |register: u64, byte: &u8| (register << 8) ^ rest((register >> 56) as u8 ^ byte);
            data.iter().fold(self.init, next)
        };
        self.xorout
            ^ if self.refout {
                register.reverse_bits()
            } else {
                register >> (64 - self.width)
            }
    }
}

/// The lowest bits of `init` plus or minus all bytes.
pub(super) fn sum(data: &[u8], width: u32, init: u64, is_subtracted: bool) -> u64 {
    let sum: u64 = data.iter().map(|byte| u64::from(*byte)).sum();
    init.wrapping_add(if is_subtracted {
        sum.wrapping_neg()
    } else {
        sum
    }) & (u64::MAX >> (64 - width))
}

pub(super) fn xor(data: &[u8]) -> u64 {
    data.iter().fold(0, |sum, byte| sum ^ byte).into()
}

/// The sum of the bytes in the low half, and the sum of those sums in the high half.
#[inline]
pub(super) fn fletcher(data: &[u8], width: u32, modulus: u64, init: u64) -> u64 {
    let (mut first, mut second) = (init, 0);
    // The sums of so many bytes cannot overflow.
    for chunk in data.chunks(1 << 20) {
        for byte in chunk {
            first += u64::from(*byte);
            second += first;
        }
        (first, second) = (first % modulus, second % modulus);
    }
    (second << (width / 2)) | first
}

/// The checksum of IP, over big-endian words.
pub(super) fn internet(data: &[u8]) -> u64 {
    let word = |two: &[u8]| u64::from(u16::from_be_bytes([two[0], *two.get(1).unwrap_or(&0)]));
    let mut sum: u64 = data.chunks(2).map(word).sum();
    while sum > 0xffff {
        sum = (sum & 0xffff) + (sum >> 16);
    }
    0xffff - sum
}

/// A copy of some bytes with zeros in place of a checksum that covers itself.
pub(super) fn zeroed(data: &[u8], at: usize, size: usize) -> Vec<u8> {
    let mut copy = data.to_vec();
    copy[at..at + size].fill(0);
    copy
}
