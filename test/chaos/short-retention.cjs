/*
 * Preloaded into every replica with `node --require` to retain request IDs for only GROVE_TEST_REQUEST_ID_KEPT_MS, so that a partition can
 * outlast them. The limit is part of the replicated state machine, so it has no flag.
 *
 * Request IDs assume that the network delays no attempt beyond their retention. Over a lossy link, TCP can take over 10 s, so the network's
 * longest delay is shortened too: an attempt that arrives later is dropped before the engine reads it.
 */
'use strict';

const { isMainThread } = require('node:worker_threads');

const keptMs = Number(process.env.GROVE_TEST_REQUEST_ID_KEPT_MS);
/** A replica must allow for its own pause, so the time in it does not count as a delay in the network. */
const PAUSE_MS_MIN = 2_500;
const BACKLOG_MS = 500;
const TICK_MS = 100;

function dropLateAttempts() {
  const { Engine } = require('@grove/engine');
  const { ByteWriter, ErrorCode } = require('@grove/wire');
  const { requestIdAgeMs } = require('./timed-request-id');
  let tickMs = performance.now();
  let pause = { lengthMs: 0, endMs: 0 };
  const recentPauseMs = () => {
    const nowMs = performance.now();
    if (nowMs - tickMs > PAUSE_MS_MIN) pause = { lengthMs: nowMs - tickMs, endMs: nowMs };
    tickMs = nowMs;
    return nowMs - pause.endMs < BACKLOG_MS ? pause.lengthMs : 0;
  };
  setInterval(recentPauseMs, TICK_MS).unref();

  const { call } = Engine.prototype;
  Engine.prototype.call = function (request, done) {
    const delayMs = (requestIdAgeMs(request.requestId) ?? 0) - recentPauseMs();
    if (delayMs < keptMs) return call.call(this, request, done);
    process.stderr.write(`the chaos test dropped an attempt that arrived ${Math.round(delayMs)} ms after the write was first sent\n`);
    const response = new ByteWriter(8);
    response.integerField(3, ErrorCode.CONNECTIONLOSS);
    return done(response.take());
  };
}

const requestIds = require('@grove/tree/internal/state/request-id-limits');

if (!('REQUEST_ID_KEPT_MS' in requestIds)) throw new Error('request-id-limits.ts does not export REQUEST_ID_KEPT_MS');
requestIds.REQUEST_ID_KEPT_MS = keptMs;
if (isMainThread) dropLateAttempts();
