/*
 * Orders twice a second by HTTPS, whether or not it is answered. It takes the addresses in turn, never tries a second
 * one, and prints a Visit for each order. Usage: NAME ROOT_CERTIFICATE ADDRESS...
 */
import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { text } from 'node:stream/consumers';
import { getErrorMessage } from '../../lib/errors.js';
import { afterTurns } from '../lab/turns.js';
import type { Visit } from './seen.js';

const EVERY_MS = 500;
/** A kernel accepts a connection at once, however busy its host is. The answer may take long. */
const [CONNECT_MS, ANSWER_MS] = [4_000, 60_000];
const [name = '', root = '', ...addresses] = process.argv.slice(2);
const ca = readFileSync(root);

async function visit(number: number): Promise<void> {
  const [address = '', order] = [addresses[number % addresses.length], `order-${number}`];
  const line: Visit = { at: Date.now(), took: 0, address, order, version: '', failure: '' };
  try {
    const site = { host: address, servername: name, headers: { host: name }, ca, agent: false };
    const answer = await new Promise<IncomingMessage>((resolve, reject) => {
      const request = get({ ...site, path: `/${order}`, signal: afterTurns(ANSWER_MS) }, resolve);
      request.on('error', reject);
      afterTurns(CONNECT_MS).addEventListener('abort', () => {
        if (request.socket?.connecting) request.destroy(new Error('no connection'));
      });
    });
    const [version = '', confirmed] = (await text(answer)).trim().split(' ');
    if (answer.statusCode === 200 && confirmed === order) line.version = version;
    else line.failure = `status ${answer.statusCode}`;
  } catch (error) {
    line.failure = getErrorMessage(error);
  }
  console.log(JSON.stringify({ ...line, took: Date.now() - line.at }));
}

let count = 0;
setInterval(() => void visit(++count), EVERY_MS);
