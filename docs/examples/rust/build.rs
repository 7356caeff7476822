use prost::Message;

/// The compiled form of the `.proto` files, so that the build needs no `protoc`. Your project needs a copy of it.
const DESCRIPTORS: &[u8] = include_bytes!("../../../proto/grove/v1/descriptors.binpb");

fn main() -> std::io::Result<()> {
    tonic_prost_build::configure().build_server(false).compile_fds(Message::decode(DESCRIPTORS)?)
}
