import { ErrorCode, SessionRequestBuilder, encodeOperation } from '@grove/wire';
import { OpCode, writeBareReply, zooKeeperErrorOf } from '@grove/zookeeper-wire';
import type { ZooKeeperConnection } from './connection';
import { writeChange } from './reconfig';
import { countLocalRequest } from './request-counting';
import { CONFIG_NOTE, CONFIG_PATH } from './request-translation';

/** Interval of the pings that keep the session alive during a reconfig, while the client's socket is not being read. */
const PING_MS = 1_000;

/** Runs the membership change that has reached the head of the connection's queue, and replies to it. */
export function runReconfig(connection: ZooKeeperConnection): void {
  const { pending, host, reader, replies, output, sessionId, caller } = connection;
  const { change } = reader.admission;
  if (change === null || connection.stream === null) return;
  connection.setTimer(setInterval(() => connection.ping(), PING_MS));
  const session = { sessionId, sessionSecret: connection.handshake.password, isAttached: !connection.isReadOnly };
  host.engine.changeMembers({ ...session, linearizable: true, minZxid: 0, caller }, change, (result) => {
    countLocalRequest(OpCode.reconfig, result.ok ? ErrorCode.OK : result.code);
    if (connection.isOver) return;
    reader.admission.change = null;
    connection.setTimer(undefined);
    const number = host.engine.status().replica;
    if (result.ok && result.value.members.some(({ replica }) => replica === number)) {
      // Read the new configuration through the session's queue, so that watch events for the configuration change precede the reply (P6).
      const read = new SessionRequestBuilder();
      read.request(pending.headId(), 0, 0, 0, encodeOperation({ type: 'getData', path: CONFIG_PATH, watch: false }));
      pending.handToEngine(CONFIG_NOTE);
      connection.stream?.receive(read.take());
    } else {
      if (result.ok) {
        // The change has removed this replica, so its /zookeeper/config will never reflect the change.
        replies.lastZxid = Math.max(replies.lastZxid, result.value.version);
        writeChange(output.writer, pending.headXid(), result.value, host.reconfigDistance?.() ?? 0);
      } else writeBareReply(output.writer, pending.headXid(), replies.lastZxid, zooKeeperErrorOf(result.code));
      pending.pop();
      replies.writeLocalReplies();
    }
    if (reader.isReading) return;
    output.flush();
    reader.updateFlowControl();
  });
}
