//! The messages of ../messages.proto, as prost-build declares them if payloads are to be shared and not copied.

use std::collections::BTreeMap;

use bytes::Bytes;
use prost::{Message, Oneof};

#[derive(Clone, PartialEq, Message)]
pub struct Member {
    #[prost(string, tag = "1")]
    pub member_id: String,
    #[prost(string, tag = "2")]
    pub address: String,
}

#[derive(Clone, PartialEq, Message)]
pub struct CreateSession {
    #[prost(btree_map = "string, string", tag = "1")]
    pub capabilities: BTreeMap<String, String>,
    #[prost(sfixed64, tag = "2")]
    pub nonce: i64,
    #[prost(uint32, optional, tag = "3")]
    pub session_timeout: Option<u32>,
}

#[derive(Clone, PartialEq, Message)]
pub struct ClientRequest {
    #[prost(int64, tag = "1")]
    pub request_id: i64,
    #[prost(int64, tag = "2")]
    pub lowest_pending_request_id: i64,
    #[prost(bytes = "bytes", tag = "3")]
    pub payload: Bytes,
    #[prost(int64, tag = "4")]
    pub created_at: i64,
}

#[derive(Clone, PartialEq, Message)]
pub struct ClientBatch {
    #[prost(message, repeated, tag = "1")]
    pub items: Vec<ClientMessage>,
}

#[derive(Clone, PartialEq, Message)]
pub struct ClientMessage {
    #[prost(oneof = "Client", tags = "1, 4, 9")]
    pub message: Option<Client>,
}

#[derive(Clone, PartialEq, Oneof)]
pub enum Client {
    #[prost(message, tag = "1")]
    CreateSession(CreateSession),
    #[prost(message, tag = "4")]
    Request(ClientRequest),
    #[prost(message, tag = "9")]
    Batch(ClientBatch),
}

#[derive(Clone, PartialEq, Message)]
pub struct SessionCreated {
    #[prost(string, tag = "1")]
    pub session_id: String,
    #[prost(sfixed64, tag = "2")]
    pub nonce: i64,
    #[prost(uint32, tag = "3")]
    pub session_timeout: u32,
    #[prost(message, repeated, tag = "4")]
    pub members: Vec<Member>,
    #[prost(string, optional, tag = "5")]
    pub leader_id: Option<String>,
    #[prost(int64, optional, tag = "6")]
    pub server_time: Option<i64>,
}

#[derive(Clone, PartialEq, Message)]
pub struct ClientResponse {
    #[prost(int64, tag = "1")]
    pub request_id: i64,
    #[prost(bytes = "bytes", tag = "2")]
    pub result: Bytes,
    #[prost(uint64, tag = "3")]
    pub commit_index: u64,
}

#[derive(Clone, PartialEq, Message)]
pub struct ServerMessage {
    #[prost(oneof = "Server", tags = "1, 6")]
    pub message: Option<Server>,
}

#[derive(Clone, PartialEq, Oneof)]
pub enum Server {
    #[prost(message, tag = "1")]
    SessionCreated(SessionCreated),
    #[prost(message, tag = "6")]
    Response(ClientResponse),
}
