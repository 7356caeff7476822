export { Connection, type ConnectionEvents, type ConnectionOptions } from './connection';
export { type ByteCall, type CallEvents } from './call';
export { BodyReader } from './body-reader';
export { MessageReader, type MessageEvents, type MessageFault } from './message-reader';
export { constantHeaders } from './header-codec';
export { type HeaderField, type Headers } from './header-fields';
export { ReadScheduler } from './read-scheduler';
export { errorCode, ProtocolError, INVALID_PREFACE } from './protocol-error';
export { ReassemblyBudget, ReassemblyShare } from './reassembly-budget';
