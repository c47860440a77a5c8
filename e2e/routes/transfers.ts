/** Slow transfers with the plain app. Each function resolves when a task has the request. */
import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Visitor } from '../proxy/visitor.js';

/**
 * Sends a byte each second: for at least `seconds`, and until `finish` is called. That resolves to the number of bytes
 * that have not arrived, or to what went wrong.
 */
export async function beginUpload(
  visitor: Visitor,
  host: string,
  seconds: number,
): Promise<{ finish: () => Promise<number | string> }> {
  const headers = { host, expect: '100-continue' };
  const call = request({ createConnection: () => visitor.plain(), method: 'POST', path: '/upload', headers });
  let [sent, end] = [0, Infinity];
  const answer = async ([response]: IncomingMessage[]) =>
    response?.statusCode === 200 ? sent - Number(await text(response)) : `status ${response?.statusCode}`;
  const result = once(call, 'response').then(answer).catch(String);
  await once(call, 'continue');
  const send = async (): Promise<void> => {
    for (; sent < end && !call.destroyed; sent++) call.write(await sleep(1_000, 'x', { ref: false }));
    call.end();
  };
  void send();
  return {
    finish: () => {
      end = seconds;
      return result;
    },
  };
}

/** `result` is the number of bytes that have arrived, or what went wrong. */
export async function beginDownload(visitor: Visitor, url: string): Promise<{ result: Promise<number | string> }> {
  return { result: text(await visitor.open(url)).then(({ length }) => length, String) };
}
