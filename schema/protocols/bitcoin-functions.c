// The generator copies these definitions into bitcoin.c.

static uint32_t sha256_rotated(uint32_t word, int bits) { return word >> bits | word << (32 - bits); }

/** Adds the 16 words of a block to the hash, by FIPS 180-4, 6.2.2. The later words of the schedule replace them. */
static void sha256_add(uint32_t hash[8], uint32_t words[16]) {
  static const uint32_t constants[64] = {
      0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4, 0xab1c5ed5,
      0xd807aa98, 0x12835b01, 0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7, 0xc19bf174,
      0xe49b69c1, 0xefbe4786, 0x0fc19dc6, 0x240ca1cc, 0x2de92c6f, 0x4a7484aa, 0x5cb0a9dc, 0x76f988da,
      0x983e5152, 0xa831c66d, 0xb00327c8, 0xbf597fc7, 0xc6e00bf3, 0xd5a79147, 0x06ca6351, 0x14292967,
      0x27b70a85, 0x2e1b2138, 0x4d2c6dfc, 0x53380d13, 0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85,
      0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3, 0xd192e819, 0xd6990624, 0xf40e3585, 0x106aa070,
      0x19a4c116, 0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a, 0x5b9cca4f, 0x682e6ff3,
      0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7, 0xc67178f2};
  uint32_t v[8];
  memcpy(v, hash, sizeof v);
  for (int turn = 0; turn < 64; turn++) {
    const uint32_t early = words[(turn + 1) & 15], late = words[(turn + 14) & 15];
    if (turn >= 16)
      words[turn & 15] += (sha256_rotated(early, 7) ^ sha256_rotated(early, 18) ^ early >> 3) + words[(turn + 9) & 15] +
                          (sha256_rotated(late, 17) ^ sha256_rotated(late, 19) ^ late >> 10);
    const uint32_t first = v[7] + (sha256_rotated(v[4], 6) ^ sha256_rotated(v[4], 11) ^ sha256_rotated(v[4], 25)) +
                           ((v[4] & v[5]) ^ (~v[4] & v[6])) + constants[turn] + words[turn & 15];
    const uint32_t second = (sha256_rotated(v[0], 2) ^ sha256_rotated(v[0], 13) ^ sha256_rotated(v[0], 22)) +
                            ((v[0] & v[1]) ^ (v[0] & v[2]) ^ (v[1] & v[2]));
    memmove(v + 1, v, 7 * sizeof *v);
    v[4] += first;
    v[0] = first + second;
  }
  for (int index = 0; index < 8; index++) hash[index] += v[index];
}

static void sha256_digest(const uint8_t *data, size_t size, uint8_t digest[32]) {
  uint32_t hash[8] = {0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a, 0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19};
  uint32_t words[16] = {0};
  const size_t padded = (size + 72) / 64 * 64;
  for (size_t at = 0; at < padded; at++) {
    uint8_t byte = at < size ? data[at] : at == size ? 0x80 : 0;
    if (padded - at <= 8) byte = (uint8_t)((uint64_t)size * 8 >> 8 * (padded - at - 1));
    words[at / 4 % 16] = words[at / 4 % 16] << 8 | byte;
    if (at % 64 == 63) sha256_add(hash, words);
  }
  for (int at = 0; at < 32; at++) digest[at] = (uint8_t)(hash[at / 4] >> (24 - at % 4 * 8));
}

/** Gives the first four bytes of SHA-256 of SHA-256. */
static size_t compute_double_sha256(bitcoin_wire_bytes bytes, uint8_t *sum) {
  sha256_digest(bytes.data, bytes.size, sum);
  sha256_digest(sum, 32, sum);
  return 4;
}
