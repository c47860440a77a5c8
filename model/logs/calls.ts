/**
 * The calls with which managers search and purge the task logs that a node keeps. Each call is an HTTP request to the
 * node, as model/volume/calls/calls.ts describes.
 */
import { limits } from '../../lib/limits.js';
import type { LogPurge } from '../../proto/gen/swarm/v1/LogPurge.js';
import type { SearchLogsRequest } from '../../proto/gen/swarm/v1/SearchLogsRequest.js';
import type { SearchLogsResponse, SearchLogsResponseInput } from '../../proto/gen/swarm/v1/SearchLogsResponse.js';
import { getCodec } from '../../proto/messages.js';

export interface NodeLogCalls {
  /**
   * The results arrive in the byte stream that accompanies the call (its "download"): see `createSearchDecoder`. Throws
   * LOG_PATTERN_INVALID or LOG_PATTERN_SLOW.
   */
  'logs-search': { request: SearchLogsRequest; result: object };
  /**
   * Returns when the lines are gone from the node's disk. A `LogPurge` says which lines to delete. The node also gets
   * the same purges over its agent's connection to the managers.
   */
  'logs-purge': { request: { purges: LogPurge[] }; result: object };
}

const responseCodec = getCodec<SearchLogsResponseInput, SearchLogsResponse>('SearchLogsResponse');
const LENGTH_BYTES = 4;

/** Encodes a response as a length-prefixed frame of the 'logs-search' download. */
export function encodeSearchFrame(response: SearchLogsResponseInput): Buffer {
  const body = responseCodec.encode(response);
  const length = Buffer.alloc(LENGTH_BYTES);
  length.writeUInt32BE(body.length);
  return Buffer.concat([length, body]);
}

/** Returns the `download` handler for a 'logs-search' call. A slow `onResponse` applies backpressure to the node. */
export function createSearchDecoder(
  onResponse: (response: SearchLogsResponse) => Promise<void>,
): (chunk: Buffer) => Promise<void> {
  let buffered: Buffer = Buffer.alloc(0);
  return async (chunk) => {
    buffered = buffered.length > 0 ? Buffer.concat([buffered, chunk]) : chunk;
    while (buffered.length >= LENGTH_BYTES) {
      const end = LENGTH_BYTES + buffered.readUInt32BE(0);
      if (end > limits.log_frame_bytes_max) throw new Error('a part of its answer is too large');
      if (buffered.length < end) return;
      const response = responseCodec.decode(buffered.subarray(LENGTH_BYTES, end));
      buffered = buffered.subarray(end);
      await onResponse(response);
    }
  };
}
