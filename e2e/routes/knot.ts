/** Debian's Knot DNS, a real name server that takes updates with a TSIG key. */
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { machine, tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { freePort } from '../../lib/testing/free-port.js';
import { unpacked } from '../images/debian.js';
import type { Lab } from '../lab/lab.js';
import { must, run, until } from '../lab/run.js';
import { hostDir } from '../lab/state.js';

/** The lines of each zone's file beside its SOA and NS records, such as "mail A 192.0.2.9". */
export type Zones = Readonly<Record<string, readonly string[]>>;

export interface Knot {
  /** "address:port" */
  server: string;
  /** "hmac-sha256:swarm:BASE64" */
  key: string;
  /** Asks as a visitor would, with Knot's own client. Returns the sorted values. Those of TXT have their quotes. */
  lookUp(name: string, type?: string): Promise<string[]>;
  /** Makes a change as the zone's administrator: `zone-set` or `zone-unset` of knotc, with its arguments. */
  edit(zone: string, ...command: string[]): Promise<void>;
  /** Gives the key another secret. Returns the new key. */
  replaceKey(): Promise<string>;
}

interface Place {
  /** Where this process writes the files, and where the server finds them. */
  folder: string;
  seenAs: string;
  address: string;
  port: number;
  start(argv: string[]): Promise<void>;
  /** Runs a program beside the server, and returns its output, also if it fails. */
  ask(argv: string[]): Promise<string>;
  must(argv: string[]): Promise<string>;
}

/** On port 53 of a host, with which it ends. Each host gets the key as /run/lab/dns.key. */
export async function startKnot(lab: Lab, host: string, zones: Zones): Promise<Knot> {
  const knot = await start(zones, {
    folder: join(hostDir(lab.name, host), 'knot'),
    seenAs: '/run/lab/knot',
    address: lab.address(host),
    port: 53,
    start: (argv) => lab.startProgram(host, 'knot', argv),
    ask: async (argv) => (await lab.exec(host, argv)).stdout,
    must: (argv) => lab.must(host, argv),
  });
  const handOut = (key: string): string => {
    for (const { name } of lab.hosts) writeFileSync(join(hostDir(lab.name, name), 'dns.key'), `${key}\n`);
    return key;
  };
  return { ...knot, key: handOut(knot.key), replaceKey: async () => handOut(await knot.replaceKey()) };
}

/** On a free port of this machine's loopback, until the test ends. */
export async function startLocalKnot(t: TestContext, zones: Zones): Promise<Knot> {
  const folder = mkdtempSync(join(tmpdir(), 'knot-'));
  return start(zones, {
    folder,
    seenAs: folder,
    address: '127.0.0.1',
    port: await freePort(),
    start: ([program = '', ...args]) => {
      const child = spawn(program, args, { stdio: 'ignore' });
      child.on('exit', () => rmSync(folder, { recursive: true, force: true }));
      t.after(() => child.kill());
      return Promise.resolve();
    },
    ask: async (argv) => (await run(argv)).stdout,
    must: (argv) => must(argv),
  });
}

async function start(zones: Zones, place: Place): Promise<Knot> {
  const { folder, seenAs, address, port } = place;
  const root = await unpacked(['knot', 'knot-dnsutils']);
  const libraries = ['lib', 'usr/lib'].map((lib) => join(root, lib, `${machine()}-linux-gnu`)).join(':');
  const program = (path: string): string[] => ['env', `LD_LIBRARY_PATH=${libraries}`, join(root, 'usr', path)];
  const config = ['-c', `${seenAs}/knot.conf`];
  const control = (...command: string[]) => place.must([...program('sbin/knotc'), ...config, '-b', ...command]);
  const configure = (): string => {
    const secret = randomBytes(32).toString('base64');
    const lines = [
      `server:\n  listen: ${address}@${port}\n  rundir: ${seenAs}`,
      '  udp-workers: 1\n  tcp-workers: 1\n  background-workers: 1',
      `database:\n  storage: ${seenAs}\n  journal-db-max-size: 64M`,
      'log:\n  - target: stderr\n    any: info',
      `key:\n  - id: swarm\n    algorithm: hmac-sha256\n    secret: ${secret}`,
      'acl:\n  - id: swarm\n    key: swarm\n    action: [update, transfer]',
      'zone:',
      ...Object.keys(zones).map((zone) => `  - domain: ${zone}\n    storage: ${seenAs}\n    acl: swarm`),
    ];
    writeFileSync(join(folder, 'knot.conf'), `${lines.join('\n')}\n`);
    return `hmac-sha256:swarm:${secret}`;
  };
  mkdirSync(folder, { recursive: true });
  for (const [zone, lines] of Object.entries(zones)) {
    const head = [`$ORIGIN ${zone}.`, '$TTL 60', '@ SOA ns admin 1 3600 600 86400 1', '@ NS ns', `ns A ${address}`];
    writeFileSync(join(folder, `${zone}.zone`), `${[...head, ...lines].join('\n')}\n`);
  }
  const key = configure();
  await place.start([...program('sbin/knotd'), ...config]);
  const query = (name: string, type: string): string[] => {
    return [...program('bin/kdig'), `@${address}`, '-p', String(port), '+short', '+tcp', name, type];
  };
  for (const zone of Object.keys(zones))
    await until(`knot serves ${zone}`, async () => /admin/.test(await place.ask(query(zone, 'SOA'))), { everyMs: 100 });
  return {
    server: `${address}:${port}`,
    key,
    lookUp: async (name, type = 'A') => (await place.must(query(name, type))).split('\n').filter(Boolean).sort(),
    edit: async (zone, verb = '', ...args) => {
      for (const command of [
        ['zone-begin', zone],
        [verb, zone, ...args],
        ['zone-commit', zone],
      ])
        await control(...command);
    },
    replaceKey: async () => {
      const next = configure();
      await control('reload');
      return next;
    },
  };
}
