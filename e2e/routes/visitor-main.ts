import { Resolver } from 'node:dns/promises';
import { appendFileSync } from 'node:fs';
import { get } from 'node:http';
import { getErrorMessage } from '../../lib/errors.js';

/*
 * The least forgiving visitor. It keeps the addresses of a name for their whole TTL, takes them in turn, and never
 * tries a second one. It writes a line for each request. Usage: NAME NAME_SERVER TIMEOUT_MS FILE
 */

export interface Visit {
  /** When the name server was asked for this address, and when the request began. */
  resolvedAt: number;
  at: number;
  address: string;
  /** "": the answer had status 200. */
  failure: string;
}

const EVERY_MS = 100;
const [name = '', server = '', timeout = '', file = ''] = process.argv.slice(2);
const resolver = new Resolver();
resolver.setServers([server]);
let cache = { resolvedAt: 0, until: 0, addresses: [''] };
let count = 0;

async function resolve(): Promise<typeof cache> {
  const resolvedAt = Date.now();
  if (resolvedAt < cache.until) return cache;
  const records = await resolver.resolve4(name, { ttl: true });
  const until = Date.now() + 1000 * Math.min(...records.map(({ ttl }) => ttl));
  return (cache = { resolvedAt, until, addresses: records.map(({ address }) => address) });
}

const statusAt = (host: string): Promise<number | undefined> =>
  new Promise((done, fail) => {
    const options = { host, headers: { host: name }, agent: false, signal: AbortSignal.timeout(Number(timeout)) };
    get(options, (answer) => {
      answer.on('error', fail).on('end', () => done(answer.statusCode));
      answer.resume();
    }).on('error', fail);
  });

async function visit(): Promise<void> {
  const line: Visit = { resolvedAt: Date.now(), at: Date.now(), address: '', failure: '' };
  try {
    const { resolvedAt, addresses } = await resolve();
    Object.assign(line, { resolvedAt, address: addresses[count++ % addresses.length] });
    const status = await statusAt(line.address);
    if (status !== 200) line.failure = `status ${status}`;
  } catch (error) {
    line.failure = getErrorMessage(error);
  }
  appendFileSync(file, `${JSON.stringify(line)}\n`);
}

setInterval(() => void visit(), EVERY_MS);
