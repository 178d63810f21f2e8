//! The checksum of Bitcoin. `core` has no SHA-256, so a program that has a crate for it should call that instead.

/// The first four bytes of SHA-256 of SHA-256.
pub fn double_sha256(data: &[u8]) -> [u8; 4] {
    let [first, second, third, fourth, ..] = sha256(&sha256(data));
    [first, second, third, fourth]
}

/// FIPS 180-4, 6.2.
fn sha256(data: &[u8]) -> [u8; 32] {
    let (blocks, rest) = data.as_chunks();
    let mut padded = [0; 128];
    let size = (rest.len() + 9).next_multiple_of(64);
    padded[..rest.len()].copy_from_slice(rest);
    padded[rest.len()] = 0x80;
    padded[size - 8..size].copy_from_slice(&(data.len() as u64 * 8).to_be_bytes());
    let state = blocks
        .iter()
        .chain(padded[..size].as_chunks().0)
        .fold(FIRST_STATE, compress);
    core::array::from_fn(|at| state[at / 4].to_be_bytes()[at % 4])
}

fn compress(state: [u32; 8], block: &[u8; 64]) -> [u32; 8] {
    let sum = |terms: &[u32]| terms.iter().copied().fold(0, u32::wrapping_add);
    let mix = |word: u32, one, other| word.rotate_right(one) ^ word.rotate_right(other);
    let mut words = [0; 64];
    for (word, bytes) in words.iter_mut().zip(block.as_chunks().0) {
        *word = u32::from_be_bytes(*bytes);
    }
    for at in 16..64 {
        let (early, late) = (words[at - 15], words[at - 2]);
        let (early, late) = (
            mix(early, 7, 18) ^ (early >> 3),
            mix(late, 17, 19) ^ (late >> 10),
        );
        words[at] = sum(&[words[at - 16], early, words[at - 7], late]);
    }
    let mut next = state;
    for (word, constant) in words.iter().copied().zip(ROUND_CONSTANTS) {
        let [a, b, c, d, e, f, g, h] = next;
        let (choice, majority) = ((e & f) ^ (!e & g), (a & b) ^ (a & c) ^ (b & c));
        let first = sum(&[
            h,
            mix(e, 6, 11) ^ e.rotate_right(25),
            choice,
            constant,
            word,
        ]);
        let second = sum(&[mix(a, 2, 13) ^ a.rotate_right(22), majority]);
        next = [sum(&[first, second]), a, b, c, sum(&[d, first]), e, f, g];
    }
    core::array::from_fn(|at| state[at].wrapping_add(next[at]))
}

const FIRST_STATE: [u32; 8] = roots(2);
const ROUND_CONSTANTS: [u32; 64] = roots(3);

/// The first 32 bits after the point of the square or cube roots of the first primes (FIPS 180-4, 4.2.2 and 5.3.3).
const fn roots<const N: usize>(degree: u32) -> [u32; N] {
    let (mut found, mut count, mut number) = ([0; N], 0, 2u128);
    while count < N {
        let mut divisor = 2;
        while number % divisor > 0 {
            divisor += 1;
        }
        if divisor == number {
            let (mut root, mut bit) = (0u128, 1 << 36);
            while bit > 0 {
                if (root | bit).pow(degree) <= number << (32 * degree) {
                    root |= bit;
                }
                bit >>= 1;
            }
            found[count] = root as u32;
            count += 1;
        }
        number += 1;
    }
    found
}
