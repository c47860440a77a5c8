/** An ACME authority and a name server on a host of a lab. Both end with the host. */
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { accepts } from '../lab/host.js';
import type { Lab } from '../lab/lab.js';
import { patiently } from '../lab/patience.js';
import { until } from '../lab/run.js';
import { hostDir } from '../lab/state.js';
import type { AcmeRequest, Loss } from './acme-front.js';
import { pebbleOf, type AuthorityOptions } from './authority.js';
import type { Calls } from './pebble-main.js';

const MAIN = fileURLToPath(import.meta.resolve('./pebble-main.js'));
/** Each host's own folder, as it is named there. */
const FOLDER = '/run/lab';

/** Prints the fingerprint of the certificate, if it is trusted and for this name. */
const HANDSHAKE = `const [host, servername, root] = process.argv.slice(1);
  const socket = require('tls').connect({ host, port: 443, servername, ca: require('fs').readFileSync(root) }, () => {
    console.log(socket.getPeerCertificate().fingerprint256);
    socket.destroy();
  });`;

export interface Pebble {
  /** For `swarm update`, on any host. */
  flags: string[];
  /** PEM: what clients must trust. */
  root: string;
  /** Without addresses, the name does not exist. */
  setName(name: string, addresses: readonly string[]): Promise<void>;
  /** From now on, the authority finds only the TXT records of this name server. Hosts still get the names of `setName`. */
  setPublicServer(address: string): Promise<void>;
  /** Waits until a host serves a certificate of this authority for the name. Returns its fingerprint. */
  certificateAt(server: string, name: string): Promise<string>;
  /** How many requests of each kind pebble has accepted, such as `orders` and `validations`. */
  counts(): Promise<Record<AcmeRequest, number>>;
  /** Makes the next such request hang. `lost` resolves when it does. */
  lose(loss: Loss): Promise<void>;
  lost(): Promise<void>;
}

/** From now on, all hosts of the lab use its name server. `config`: see AuthorityOptions. Throws SoftwareUnavailable. */
export async function startPebble(
  lab: Lab,
  host: string,
  release: 'installed' | 'sid' = 'installed',
  config: object = {},
): Promise<Pebble> {
  const address = lab.address(host);
  const ports = { acme: 14_000, dns: 53, http: 80 };
  const options: AuthorityOptions = { program: await pebbleOf(release), folder: FOLDER, address, ports, config };
  await lab.startProgram(host, 'pebble', [process.execPath, MAIN, JSON.stringify(options)]);
  const path = join(hostDir(lab.name, host), 'pebble.sock');
  await until(`pebble runs on ${host}`, () => accepts(path), { everyMs: 100 });
  const call = async <Name extends keyof Calls>(name: Name, ...args: Parameters<Calls[Name]>) => {
    const socket = connect({ path });
    socket.write(`${JSON.stringify([name, ...args])}\n`);
    return JSON.parse(await patiently(`pebble answers "${name}"`, text(socket))) as Awaited<ReturnType<Calls[Name]>>;
  };
  const { directory, ca, root } = await call('describe');
  const files = { 'resolv.conf': `nameserver ${address}\n`, 'pebble-ca.pem': ca, 'pebble-root.pem': root };
  for (const { name } of lab.hosts)
    for (const [file, content] of Object.entries(files)) writeFileSync(join(hostDir(lab.name, name), file), content);
  return {
    flags: ['--acme-directory', directory, '--acme-ca', `${FOLDER}/pebble-ca.pem`],
    root,
    setName: (name, addresses) => call('setName', name, addresses),
    setPublicServer: (server) => call('setPublicServer', server),
    certificateAt: async (server, name) => {
      const argv = [process.execPath, '-e', HANDSHAKE, lab.address(server), name, `${FOLDER}/pebble-root.pem`];
      let fingerprint = '';
      const isTrusted = async (): Promise<boolean> => (fingerprint = (await lab.exec(host, argv)).stdout.trim()) !== '';
      await until(`${server} serves a certificate for ${name}`, isTrusted, { everyMs: 500 });
      return fingerprint;
    },
    counts: () => call('counts'),
    lose: (loss) => call('lose', loss),
    lost: async () => call('lost'),
  };
}
