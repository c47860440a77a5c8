/** Runs on a host of a lab: the authority of authority.ts. It takes one call of pebble.ts on each connection. */
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';
import type { Loss } from './acme-front.js';
import { startAuthority, type AuthorityOptions } from './authority.js';

const options = JSON.parse(process.argv[2] ?? '') as AuthorityOptions;
const { directory, ca, root, names, setPublicServer, front } = await startAuthority(options);
let lost = Promise.resolve();

const calls = {
  describe: () => ({ directory, ca, root }),
  counts: () => front.counts,
  setName: (name: string, addresses: readonly string[]) => void names.set(name, addresses),
  setPublicServer,
  lose: (loss: Loss) => void (lost = front.lose(loss)),
  lost: () => lost,
};
export type Calls = typeof calls;

createServer((socket) => {
  createInterface({ input: socket.on('error', () => socket.destroy()) }).once('line', (line) => {
    const [name, ...args] = JSON.parse(line) as [keyof Calls, ...unknown[]];
    const result: unknown = Reflect.apply(calls[name], undefined, args);
    void Promise.resolve(result).then((value) => socket.end(JSON.stringify(value ?? null)));
  });
}).listen(`${options.folder}/pebble.sock`);
