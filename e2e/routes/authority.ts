/** Debian's pebble, an ACME authority for tests, with its name server and its front, in the network of this process. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { DAY } from '../../lib/clock.js';
import { freePort } from '../../lib/testing/free-port.js';
import { ownCertificate } from '../../manager/routes/certificates/testing/own-certificate.js';
import { unpacked } from '../images/debian.js';
import { programOf } from '../lab/debian.js';
import { hasErrno } from '../lab/processes.js';
import { until } from '../lab/run.js';
import { AcmeFront } from './acme-front.js';
import { serveNames, type Names } from './name-server.js';

/** That of Debian 12 has neither ARI nor profiles. Throws SoftwareUnavailable. */
export const pebbleOf = async (release: 'installed' | 'sid'): Promise<string> =>
  release === 'sid' ? programOf('pebble', 'sid') : join(await unpacked(['pebble']), 'usr/bin/pebble');

export interface AuthorityOptions {
  program: string;
  /** For its files. */
  folder: string;
  address: string;
  /** `http`: where it validates. */
  ports: { acme: number; dns: number; http: number };
  /** More keys of its configuration. */
  config?: object;
}

export interface TestAuthority {
  directory: string;
  /** PEM: the root of the directory's own certificate. */
  ca: string;
  /** PEM: the root of the certificates that it issues. */
  root: string;
  names: Map<string, readonly string[]>;
  /** See Names.publicServer. */
  setPublicServer: (address: string) => void;
  front: AcmeFront;
  /** Calls pebble's interface for tests. */
  manage(path: string, body?: object): Promise<string>;
  stop(): void;
}

/** It really validates, each time, and refuses a fifth of all nonces. */
export async function startAuthority(options: AuthorityOptions): Promise<TestAuthority> {
  const { program, folder, address, ports } = options;
  const { leaf: cert, key, root: ca } = await ownCertificate([address, '127.0.0.1', 'localhost'], Date.now(), DAY);
  const tls = { cert, key, ca };
  const [port, managementPort] = [await freePort(), await freePort()];
  const file = (name: string, content: string): string => {
    writeFileSync(join(folder, name), content);
    return join(folder, name);
  };
  const pebble = {
    listenAddress: `127.0.0.1:${port}`,
    managementListenAddress: `127.0.0.1:${managementPort}`,
    certificate: file('pebble.crt', tls.cert),
    privateKey: file('pebble.key', tls.key),
    httpPort: ports.http,
    retryAfter: { authz: 1, order: 1 },
    keyAlgorithm: 'ecdsa',
    ...options.config,
  };
  const names = new Map<string, readonly string[]>();
  const served: Names = { own: names };
  const stopNames = await serveNames(served, { host: address, port: ports.dns });
  const flags = ['-config', file('pebble.json', JSON.stringify({ pebble })), '-dnsserver', `${address}:${ports.dns}`];
  const env = { PEBBLE_VA_NOSLEEP: '1', PEBBLE_AUTHZREUSE: '0', PEBBLE_WFE_NONCEREJECT: '20' };
  const child = spawn(program, flags, { env, stdio: ['ignore', 'ignore', 'inherit'] });
  const front = new AcmeFront(tls, port);
  const stop = (): void => {
    child.kill();
    front.close();
    stopNames();
  };
  const ask = async (at: number, path: string, body?: object): Promise<string> => {
    const [method, headers] = [body ? 'POST' : 'GET', { 'user-agent': 'test' }];
    const call = request({ host: '127.0.0.1', port: at, path, ca: tls.ca, method, headers, agent: false });
    const [reply] = (await once(call.end(body && JSON.stringify(body)), 'response')) as [IncomingMessage];
    const content = await text(reply);
    if (reply.statusCode !== 200) throw new Error(`pebble refuses ${path}: ${content}`);
    return content;
  };
  const manage = (path: string, body?: object) => ask(managementPort, path, body);
  try {
    await front.listen(address, ports.acme);
    const unlessStarting = (error: unknown): boolean => {
      if (hasErrno(error, 'ECONNREFUSED') && child.exitCode === null) return false;
      throw error;
    };
    const answers = () => Promise.all([ask(port, '/dir'), manage('/roots/0')]).then(Boolean, unlessStarting);
    await until('pebble answers', answers, { everyMs: 50 });
    const directory = `https://${address}:${ports.acme}/dir`;
    const setPublicServer = (server: string): void => void (served.publicServer = server);
    return { directory, ca: tls.ca, root: await manage('/roots/0'), names, setPublicServer, front, manage, stop };
  } catch (error) {
    stop();
    throw error;
  }
}
