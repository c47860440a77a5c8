/** Reads and parses the bodies of requests to the Docker API, within limits on their size and nesting. */
import type { IncomingMessage } from 'node:http';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { checkJsonLimits, createInvalidJsonError } from './json-limits.js';

export const createBodyTooLargeError = (): Error =>
  swarmError('BODY_TOO_LARGE', { mebibytes: limits.message_bytes_max / 2 ** 20 });

/** Reads the body of a request. Rejects with BODY_TOO_LARGE, and with CANCELLED if the client disconnects. */
export function readRequestBody(request: IncomingMessage): Promise<Buffer> {
  // Stream events are used because they are twice as fast as an async iterator for short bodies.
  return new Promise((resolve, reject) => {
    const cancel = (): void => reject(swarmError('CANCELLED', { why: 'the client has gone' }));
    if (request.destroyed) return cancel();
    const chunks: Buffer[] = [];
    let length = 0;
    request.on('data', (chunk: Buffer) => {
      length += chunk.length;
      if (length <= limits.message_bytes_max) return void chunks.push(chunk);
      chunks.length = 0; // keep draining: clients read the response only after sending everything
      reject(createBodyTooLargeError());
    });
    request.on('end', () => resolve(Buffer.concat(chunks)));
    request.on('error', cancel);
  });
}

/** Parses the JSON of a request, after checking its limits. Throws BODY_UNREADABLE. */
export function parseJsonBody(bytes: Buffer): unknown {
  const text = bytes.toString();
  checkJsonLimits(text);
  try {
    return JSON.parse(text);
  } catch (error) {
    throw createInvalidJsonError(getErrorMessage(error));
  }
}

/**
 * Parses a body that is also forwarded to the engine. Returns undefined for invalid JSON, so that the client gets the
 * engine's familiar error. JSON beyond our limits may be valid for the engine, so it is rejected here.
 */
export function parseForEngine(bytes: Buffer, parse: (text: string) => unknown = JSON.parse): unknown {
  const text = bytes.toString();
  checkJsonLimits(text);
  try {
    return parse(text);
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}
