//! Compares hawser's codecs for Rust with prost, and with two crates for MQTT. It prints the figures as JSON.
//!
//! Encoding begins with a message and ends with bytes in a buffer that is used again. Decoding ends with a message, which
//! shares as much with the frame as its library can. All take turns. What counts is the processor's time.

mod pb;

use std::hint::black_box;
use std::time::{Duration, Instant};

use bytes::{Bytes, BytesMut};
use cpu_time::ThreadTime;
use mqttbytes::v4;
use zraft::ProtocolVersion::V2;

const NONCE: i64 = 81_985_529_216_486_895;
const NOW: i64 = 1_767_225_600_000;
const SESSION: &str = "0b9e2c64-5d0f-4c1a-9a37-6a5f1f0d7e21";
const ADDRESS: &str = "tcp://10.0.0.1:7000";
static PAYLOAD: [u8; 65_536] = [7; 65_536];

/// One library in one direction for one message.
struct Work {
    case: &'static str,
    direction: &'static str,
    library: &'static str,
    hundred_times: Box<dyn FnMut()>,
    nanoseconds: f64,
}

#[derive(Default)]
struct Contest {
    case: &'static str,
    all: Vec<Work>,
}

impl Contest {
    fn add<T>(
        &mut self,
        library: &'static str,
        direction: &'static str,
        mut once: impl FnMut() -> T + 'static,
    ) {
        // The result stays where the library has put it, as it would for a program that reads its fields.
        let hundred_times = Box::new(move || (0..100).for_each(|_| _ = black_box(&once())));
        self.all.push(Work {
            case: self.case,
            direction,
            library,
            hundred_times,
            nanoseconds: 0.0,
        });
    }

    /// Adds an encoder, and returns its frame.
    fn encoder<T: 'static>(
        &mut self,
        library: &'static str,
        message: T,
        encode: impl Fn(&T, &mut Vec<u8>) + 'static,
    ) -> &'static [u8] {
        let mut buffer = Vec::new();
        encode(&message, &mut buffer);
        let frame = buffer.clone().leak();
        self.add(library, "encode", move || {
            buffer.clear();
            encode(black_box(&message), &mut buffer);
            black_box(&buffer).len()
        });
        frame
    }

    fn prost<T: prost::Message + Default + PartialEq + Clone + 'static>(&mut self, message: T) {
        let frame = self.encoder("prost", message.clone(), |one, buffer| {
            one.encode(buffer).unwrap()
        });
        assert!(T::decode(frame).unwrap() == message);
        self.add("prost", "decode", move || {
            T::decode(Bytes::from_static(black_box(frame)))
        });
    }

    fn client(
        &mut self,
        case: &'static str,
        ours: zraft::ClientMessage<'static>,
        theirs: pb::Client,
    ) {
        self.case = case;
        let frame = self.encoder("hawser", ours.clone(), |one, buffer| {
            one.encode(buffer, V2).unwrap()
        });
        assert_eq!(zraft::ClientMessage::decode(frame), Ok((ours, V2)));
        self.add("hawser", "decode", move || {
            zraft::ClientMessage::decode(black_box(frame))
        });
        self.prost(pb::ClientMessage {
            message: Some(theirs),
        });
    }

    fn server(
        &mut self,
        case: &'static str,
        ours: zraft::ServerMessage<'static>,
        theirs: pb::Server,
    ) {
        self.case = case;
        let frame = self.encoder("hawser", ours.clone(), |one, buffer| {
            one.encode(buffer, V2).unwrap()
        });
        assert_eq!(zraft::ServerMessage::decode(frame), Ok((ours, V2)));
        self.add("hawser", "decode", move || {
            zraft::ServerMessage::decode(black_box(frame))
        });
        self.prost(pb::ServerMessage {
            message: Some(theirs),
        });
    }

    /// All three read and write the same bytes.
    fn mqtt(&mut self, case: &'static str, ours: mqtt::PacketMessage<'static>) {
        self.case = case;
        let frame = self.encoder("hawser", ours.clone(), |one, buffer| {
            one.encode(buffer).unwrap()
        });
        assert_eq!(mqtt::PacketMessage::decode(frame), Ok(ours));
        self.add("hawser", "decode", move || {
            mqtt::PacketMessage::decode(black_box(frame))
        });

        let (packet, mut buffer) = (read_mqttbytes(frame).unwrap(), BytesMut::new());
        write_mqttbytes(&packet, &mut buffer).unwrap();
        assert_eq!(buffer, frame);
        self.add("mqttbytes", "decode", move || {
            read_mqttbytes(black_box(frame))
        });
        self.add("mqttbytes", "encode", move || {
            buffer.clear();
            write_mqttbytes(black_box(&packet), &mut buffer).unwrap();
            black_box(&buffer).len()
        });

        let (packet, mut room) = (mqttrs::decode_slice(frame).unwrap().unwrap(), vec![0; 8192]);
        mqttrs::encode_slice(&packet, &mut room).unwrap();
        assert!(room.starts_with(frame));
        self.add("mqttrs", "decode", move || {
            mqttrs::decode_slice(black_box(frame))
        });
        self.add("mqttrs", "encode", move || {
            mqttrs::encode_slice(black_box(&packet), black_box(&mut room)).unwrap()
        });
    }
}

/// mqttbytes gets a shared buffer, as after its own framing, so that it copies no payload.
fn read_mqttbytes(frame: &'static [u8]) -> Result<v4::Packet, mqttbytes::Error> {
    let (header, bytes) = (
        mqttbytes::check(frame.iter(), 1 << 20)?,
        Bytes::from_static(frame),
    );
    Ok(match header.packet_type()? {
        mqttbytes::PacketType::Publish => v4::Packet::Publish(v4::Publish::read(header, bytes)?),
        mqttbytes::PacketType::Connect => v4::Packet::Connect(v4::Connect::read(header, bytes)?),
        _ => v4::Packet::PubAck(v4::PubAck::read(header, bytes)?),
    })
}

fn write_mqttbytes(packet: &v4::Packet, buffer: &mut BytesMut) -> Result<usize, mqttbytes::Error> {
    match packet {
        v4::Packet::Publish(one) => one.write(buffer),
        v4::Packet::Connect(one) => one.write(buffer),
        v4::Packet::PubAck(one) => one.write(buffer),
        _ => unreachable!(),
    }
}

fn request(size: usize) -> (zraft::ClientMessage<'static>, pb::Client) {
    let payload = &PAYLOAD[..size];
    let ours = zraft::ClientRequest {
        request_id: 12,
        lowest_pending_request_id: 12,
        payload: payload.into(),
        created_at: NOW,
        ..Default::default()
    };
    let theirs = pb::ClientRequest {
        request_id: 12,
        lowest_pending_request_id: 12,
        payload: payload.into(),
        created_at: NOW,
    };
    (ours.into(), pb::Client::Request(theirs))
}

fn add_sessions(contest: &mut Contest) {
    let capabilities = [("resize", "2"), ("region", "eu")];
    let ours = zraft::CreateSession {
        capabilities: capabilities
            .map(|(key, one)| (key.into(), one.into()))
            .into(),
        nonce: NONCE,
        session_timeout: Some(90_000),
        ..Default::default()
    };
    let theirs = pb::CreateSession {
        capabilities: capabilities
            .map(|(key, one)| (key.into(), one.into()))
            .into(),
        nonce: NONCE,
        session_timeout: Some(90_000),
    };
    contest.client(
        "CreateSession",
        ours.into(),
        pb::Client::CreateSession(theirs),
    );

    let ours = zraft::SessionCreated {
        session_id: SESSION.into(),
        nonce: NONCE,
        session_timeout: 90_000,
        members: vec![zraft::Member {
            member_id: "node-1".into(),
            address: ADDRESS.into(),
        }],
        leader_id: Some("node-1".into()),
        server_time: Some(NOW),
        ..Default::default()
    };
    let theirs = pb::SessionCreated {
        session_id: SESSION.into(),
        nonce: NONCE,
        session_timeout: 90_000,
        members: vec![pb::Member {
            member_id: "node-1".into(),
            address: ADDRESS.into(),
        }],
        leader_id: Some("node-1".into()),
        server_time: Some(NOW),
    };
    contest.server(
        "SessionCreated",
        ours.into(),
        pb::Server::SessionCreated(theirs),
    );

    for (case, size) in [
        ("ClientRequest 16 B", 16),
        ("ClientRequest 4 KiB", 4096),
        ("ClientRequest 64 KiB", 65_536),
    ] {
        let (ours, theirs) = request(size);
        contest.client(case, ours, theirs);
    }

    let result = &PAYLOAD[..16];
    let ours = zraft::ClientResponse {
        request_id: 12,
        result: result.into(),
        commit_index: 7,
        ..Default::default()
    };
    let theirs = pb::ClientResponse {
        request_id: 12,
        result: result.into(),
        commit_index: 7,
    };
    contest.server("ClientResponse", ours.into(), pb::Server::Response(theirs));

    let (ours, theirs) = request(16);
    let (ours, items) = (
        zraft::ClientBatch {
            items: vec![ours; 16],
        },
        vec![
            pb::ClientMessage {
                message: Some(theirs)
            };
            16
        ],
    );
    contest.client(
        "Batch of 16",
        ours.into(),
        pb::Client::Batch(pb::ClientBatch { items }),
    );
}

fn add_mqtt(contest: &mut Contest) {
    for (case, size) in [("MQTT Publish 64 B", 64), ("MQTT Publish 4 KiB", 4096)] {
        let publish = mqtt::Publish {
            qos: 1,
            topic_name: "building/3/temperature".into(),
            packet_identifier: Some(10),
            payload: PAYLOAD[..size].into(),
            ..Default::default()
        };
        contest.mqtt(case, publish.into());
    }
    contest.mqtt(
        "MQTT Puback",
        mqtt::Puback {
            packet_identifier: 10,
        }
        .into(),
    );
    let connect = mqtt::Connect {
        protocol_name: "MQTT".into(),
        protocol_level: 4,
        will_retain: false,
        will_qos: 1,
        clean_session: true,
        keep_alive: 60,
        client_identifier: "sensor-7".into(),
        will_topic: Some("building/3/state".into()),
        will_message: Some(b"lost".into()),
        user_name: Some("sensor".into()),
        password: Some(b"secret".into()),
    };
    contest.mqtt("MQTT Connect", connect.into());
}

/// The arguments say how often each takes its turn, and how many milliseconds a turn has.
fn main() {
    let argument = |index| std::env::args().nth(index).unwrap().parse().unwrap();
    let (rounds, turn) = (argument(1), Duration::from_millis(argument(2)));
    // The time of a long copy depends on the addresses, by up to a half. So each round has its own buffers.
    let mut contests: Vec<Contest> = (0..rounds).map(|_| Contest::default()).collect();
    for contest in &mut contests {
        add_sessions(contest);
        add_mqtt(contest);
        for work in &mut contest.all {
            let (mut times, clock, start) = (0, Instant::now(), ThreadTime::now());
            while clock.elapsed() < turn || times == 0 {
                (0..10).for_each(|_| (work.hundred_times)());
                times += 1000;
            }
            work.nanoseconds = start.elapsed().as_nanos() as f64 / f64::from(times);
        }
    }
    let figures = contests[0].all.iter().enumerate().map(|(index, Work { case, direction, library, .. })| {
        let mut nanoseconds: Vec<f64> = contests.iter().map(|one| one.all[index].nanoseconds).collect();
        nanoseconds.sort_by(f64::total_cmp);
        let median = nanoseconds[nanoseconds.len() / 2];
        format!(r#"{{"case":"{case}","direction":"{direction}","library":"{library}","nanoseconds":{median}}}"#)
    });
    println!("[{}]", figures.collect::<Vec<_>>().join(","));
}
