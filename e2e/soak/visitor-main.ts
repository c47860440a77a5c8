/*
 * Orders twice a second by HTTPS, whether or not it is answered. It takes the addresses in turn, never tries a second
 * one, and prints a Visit for each order. Usage: NAME ROOT_CERTIFICATE ADDRESS...
 */
import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { text } from 'node:stream/consumers';
import { messageOf } from '../../lib/errors.js';
import { afterTurns } from '../lab/turns.js';
import type { Visit } from './seen.js';

const EVERY_MS = 500;
const TIMEOUT_MS = 15_000;
const [name = '', root = '', ...addresses] = process.argv.slice(2);
const ca = readFileSync(root);

async function visit(number: number): Promise<void> {
  const [address = '', order] = [addresses[number % addresses.length], `order-${number}`];
  const line: Visit = { at: Date.now(), address, order, version: '', failure: '' };
  try {
    const site = { host: address, servername: name, headers: { host: name }, ca, agent: false };
    const answer = await new Promise<IncomingMessage>((resolve, reject) => {
      get({ ...site, path: `/cgi-bin/order?${order}`, signal: afterTurns(TIMEOUT_MS) }, resolve).on('error', reject);
    });
    const [version = '', confirmed] = (await text(answer)).trim().split(' ');
    if (answer.statusCode === 200 && confirmed === order) line.version = version;
    else line.failure = `status ${answer.statusCode}`;
  } catch (error) {
    line.failure = messageOf(error);
  }
  console.log(JSON.stringify(line));
}

let count = 0;
setInterval(() => void visit(++count), EVERY_MS);
