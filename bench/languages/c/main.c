// Compares hawser's codec for C with nanopb, and prints the figures as JSON. Encoding begins with a struct and ends
// with bytes in a buffer, and decoding goes back. All take turns. What counts is the processor's time.

#define _POSIX_C_SOURCE 200809L
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <pb_decode.h>
#include <pb_encode.h>

#include "generated/bench.h"
#include "generated/messages.pb.h"

#define NONCE INT64_C(81985529216486895)
#define NOW INT64_C(1767225600000)
#define SESSION "0b9e2c64-5d0f-4c1a-9a37-6a5f1f0d7e21"
#define ADDRESS "tcp://10.0.0.1:7000"
#define TEXT BENCH_WIRE_TEXT
#define ROUNDS_MAX 99

/** One message in one library. */
typedef struct {
  const char *name;
  bool is_hawser, is_client;
  union {
    bench_client_message our_client;
    bench_server_message our_server;
    ClientMessage their_client;
    ServerMessage their_server;
  };
  uint8_t frame[1024];
  size_t size;
  double encode_ns[ROUNDS_MAX], decode_ns[ROUNDS_MAX];
} sample;

static sample samples[12];
static size_t sample_count;

static bool encode(sample *one) {
  if (one->is_hawser && one->is_client)
    return !bench_encode_client_message(&one->our_client, one->frame, sizeof one->frame, &one->size, nullptr);
  if (one->is_hawser)
    return !bench_encode_server_message(&one->our_server, one->frame, sizeof one->frame, &one->size, nullptr);
  pb_ostream_t stream = pb_ostream_from_buffer(one->frame, sizeof one->frame);
  const bool is_done =
      pb_encode(&stream, one->is_client ? ClientMessage_fields : ServerMessage_fields, &one->our_client);
  one->size = stream.bytes_written;
  return is_done;
}

static sample decoded;

static bool decode(sample *one) {
  static uint8_t memory[BENCH_CLIENT_MESSAGE_ARENA_MAX + BENCH_SERVER_MESSAGE_ARENA_MAX];
  bench_wire_arena arena = {memory, sizeof memory, 0};
  if (one->is_hawser && one->is_client)
    return !bench_decode_client_message(one->frame, one->size, &arena, &decoded.our_client, nullptr);
  if (one->is_hawser) return !bench_decode_server_message(one->frame, one->size, &arena, &decoded.our_server, nullptr);
  pb_istream_t stream = pb_istream_from_buffer(one->frame, one->size);
  return pb_decode(&stream, one->is_client ? ClientMessage_fields : ServerMessage_fields, &decoded.our_client);
}

/** Adds a sample, after checking that its decoded message gives the same frame again. */
static void add(sample one) {
  assert(sample_count < sizeof samples / sizeof *samples);
  decoded = (sample){.is_hawser = one.is_hawser, .is_client = one.is_client};
  if (!encode(&one) || !decode(&one) || !encode(&decoded)) abort();
  assert(decoded.size == one.size && memcmp(decoded.frame, one.frame, one.size) == 0);
  samples[sample_count++] = one;
}

static void add_client(const char *name, bench_client_message ours, ClientMessage theirs) {
  add((sample){name, .is_hawser = true, .is_client = true, .our_client = ours});
  add((sample){name, .is_client = true, .their_client = theirs});
}

static void add_server(const char *name, bench_server_message ours, ServerMessage theirs) {
  add((sample){name, .is_hawser = true, .our_server = ours});
  add((sample){name, .their_server = theirs});
}

static void add_sessions(void) {
  static const bench_capability capabilities[] = {{TEXT("resize"), TEXT("2")}, {TEXT("region"), TEXT("eu")}};
  const bench_create_session our_create = {{capabilities, 2}, NONCE, {true, 90000}};
  const CreateSession their_create = {2, {{"resize", "2"}, {"region", "eu"}}, NONCE, true, 90000};
  add_client("CreateSession", (bench_client_message){BENCH_CREATE_SESSION, {our_create}},
             (ClientMessage){ClientMessage_create_session_tag, {their_create}});

  static const bench_member members[] = {{TEXT("node-1"), TEXT(ADDRESS)}};
  const bench_session_created ours = {TEXT(SESSION), NONCE, 90000, {members, 1}, {true, TEXT("node-1")}, {true, NOW}};
  const SessionCreated theirs = {SESSION, NONCE, 90000, 1, {{"node-1", ADDRESS}}, true, "node-1", true, NOW};
  add_server("SessionCreated", (bench_server_message){BENCH_SESSION_CREATED, {ours}},
             (ServerMessage){ServerMessage_session_created_tag, {theirs}});
}

static const uint8_t payload[256];

static bench_request our_request(size_t size) { return (bench_request){12, 12, {payload, size}, NOW}; }

static ClientRequest their_request(pb_size_t size) { return (ClientRequest){12, 12, {size, {0}}, NOW}; }

static void add_request(const char *name, pb_size_t size) {
  add_client(name, (bench_client_message){BENCH_CLIENT_REQUEST, {.client_request = {our_request(size)}}},
             (ClientMessage){ClientMessage_client_request_tag, {.client_request = their_request(size)}});
}

static void add_requests(void) {
  add_request("ClientRequest 16 B", 16);
  add_request("ClientRequest 256 B", 256);
  add_server("ClientResponse",
             (bench_server_message){BENCH_CLIENT_RESPONSE, {.client_response = {12, {payload, 16}, 7}}},
             (ServerMessage){ServerMessage_client_response_tag, {.client_response = {12, {16, {0}}, 7}}});

  static bench_request ours[16];
  Batch theirs = {.items_count = 16};
  for (size_t index = 0; index < 16; index++) {
    ours[index] = our_request(16);
    theirs.items[index] = their_request(16);
  }
  add_client("Batch of 16", (bench_client_message){BENCH_BATCH, {.batch = {{ours, 16}}}},
             (ClientMessage){ClientMessage_batch_tag, {.batch = theirs}});
}

static double processor_ns(void) {
  struct timespec time;
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return (double)time.tv_sec * 1e9 + (double)time.tv_nsec;
}

/** The clock is a system call, so the turn reads it only after twice as many calls as before. */
static double turn(bool (*once)(sample *), sample *one, double turn_ns) {
  const double start = processor_ns();
  for (long done = 0, times = 64;; times *= 2) {
    for (; done < times; done++)
      if (!once(one)) abort();
    const double elapsed = processor_ns() - start;
    if (elapsed >= turn_ns) return elapsed / (double)done;
  }
}

static int ascending(const void *one, const void *other) {
  return (*(const double *)one > *(const double *)other) - (*(const double *)one < *(const double *)other);
}

static void print_median(const sample *one, const char *direction, double *nanoseconds, size_t rounds) {
  qsort(nanoseconds, rounds, sizeof *nanoseconds, ascending);
  printf("{\"case\":\"%s\",\"direction\":\"%s\",\"library\":\"%s\",\"nanoseconds\":%f}", one->name, direction,
         one->is_hawser ? "hawser" : "nanopb", nanoseconds[rounds / 2]);
}

/** The arguments say how often each takes its turn, and how many milliseconds a turn has at least. */
int main(int count, char **arguments) {
  assert(count == 3);
  const size_t rounds = strtoul(arguments[1], nullptr, 10);
  const double turn_ns = atof(arguments[2]) * 1e6;
  assert(rounds <= ROUNDS_MAX);
  add_sessions();
  add_requests();
  for (size_t round = 0; round < rounds; round++)
    for (sample *one = samples; one < samples + sample_count; one++) {
      one->encode_ns[round] = turn(encode, one, turn_ns);
      one->decode_ns[round] = turn(decode, one, turn_ns);
    }
  for (sample *one = samples; one < samples + sample_count; one++) {
    putchar(one == samples ? '[' : ',');
    print_median(one, "encode", one->encode_ns, rounds);
    putchar(',');
    print_median(one, "decode", one->decode_ns, rounds);
  }
  puts("]");
}
